#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"

// Who lies, and how.

namespace starling::deploy {
namespace {

constexpr auto member = [](auto& o) -> auto& {
  return o.adversaries.how;
};

key attack_choice() {
  return choice_key<attack::options>(
      {"adversaries.attack", set_by::anybody, hold::on_resume, scope::training},
      "The attack that the Byzantine nodes run.",
      [](swarm_options& o) { return &o.adversaries.how; },
      kind<attack::sign_flip>{"sign_flip", "the node's honest update, negated and scaled"},
      kind<attack::gaussian>{
          "gaussian", "the honest update plus Gaussian noise with standard deviation `scale`"},
      kind<attack::infinity>{"infinity", "every value is infinite"},
      kind<attack::nan>{"nan", "every value is NaN"},
      kind<attack::model_replacement>{
          "model_replacement",
          "an update trained on flipped labels and boosted to replace the model"},
      kind<attack::free_rider>{
          "free_rider",
          "no training: the starting model plus noise with standard deviation `scale`"},
      kind<attack::drop>{"drop", "no update is sent"},
      kind<attack::inner_product>{
          "inner_product",
          "inner product manipulation (IPM): the mean honest update, negated and scaled"},
      kind<attack::a_little_is_enough>{
          "a_little_is_enough",
          "ALIE: the honest mean, shifted by `scale` standard deviations in each coordinate"},
      kind<attack::optimal_inner_product>{
          "optimal_inner_product",
          "`inner_product` with the scale that moves the aggregate the most"},
      kind<attack::optimal_a_little_is_enough>{
          "optimal_a_little_is_enough",
          "`a_little_is_enough` with the scale that moves the aggregate the most"},
      kind<attack::mimic>{"mimic", "a copy of one honest node's update"},
      kind<attack::min_max>{"min_max",
                            "Min-Max: the largest perturbation that keeps the distance to every "
                            "honest update within the largest distance between two honest updates"},
      kind<attack::min_sum>{"min_sum",
                            "Min-Sum: like `min_max`, but bounded by the sum of squared distances"},
      kind<attack::colluding_cluster>{"colluding_cluster",
                                      "all adversaries send nearly the same point, `scale` times "
                                      "the typical honest distance from the mean"},
      kind<attack::label_flip>{"label_flip", "an update trained on flipped labels, then scaled"},
      kind<attack::backdoor>{
          "backdoor",
          "an update trained to classify images with a trigger as `label`, then scaled"},
      kind<attack::false_best>{"false_best",
                               "the true point, with an objective value that is `scale` too low"});
}

void add_behaviour(std::vector<key>& all) {
  all.push_back(make_key({"adversaries.nodes", set_by::anybody, hold::on_resume, scope::training},
                         list(whole<messages::node_id>(0, nodes_max), 0, 1'000),
                         "The numbers of the Byzantine nodes. With them, `count` may be left out.",
                         [](auto& o) { return &o.adversaries.nodes; }));
  all.push_back(
      make_key({"adversaries.from_round", set_by::anybody, hold::on_resume, scope::training},
               whole<messages::round_number>(1, count_max),
               "The first round in which they attack. Before it, they behave honestly.",
               [](auto& o) { return &o.adversaries.from_round; }));
  all.push_back(make_key({"adversaries.claims", set_by::anybody, hold::on_resume, scope::training},
                         list(one_of<false_claim>({{"examples", false_claim::examples},
                                                   {"loss", false_claim::loss},
                                                   {"metrics", false_claim::metrics},
                                                   {"columns", false_claim::columns},
                                                   {"model", false_claim::model}}),
                              0, 5),
                         "What else they lie about: a billion `examples`, a `loss` of 0, `metrics` "
                         "of 1, huge statistics of a host's `columns`, and a huge final `model`.",
                         [](auto& o) { return &o.adversaries.claims; }));
}

void add_strength(std::vector<key>& all) {
  all.push_back(
      held_key({"adversaries.scale", set_by::anybody, hold::on_resume, scope::training},
               real<double>({0, 1e9}),
               "The strength of the attack. For `model_replacement`, 0 means nodes / adversaries; "
               "for `a_little_is_enough`, 0 derives it from the normal quantile.",
               member, [](auto& a) -> decltype(&a.scale) { return &a.scale; }));
  all.push_back(
      held_key({"adversaries.pure", set_by::request, hold::on_resume, scope::training}, flag(),
               "Add the noise to the round's starting model instead of the honest update.", member,
               [](auto& a) -> decltype(&a.pure) { return &a.pure; }));
  all.push_back(held_key(
      {"adversaries.population", set_by::request, hold::on_resume, scope::training}, flag(),
      "Use the population variance of the honest updates (divided by n) instead "
      "of the sample variance (n - 1).",
      member, [](auto& a) -> decltype(&a.population) { return &a.population; }));
  all.push_back(
      held_key({"adversaries.evaluations", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, 10'000),
               "The number of times the rule is evaluated in the search for the scale.", member,
               [](auto& a) -> decltype(&a.evaluations) { return &a.evaluations; }));
  all.push_back(held_key({"adversaries.step", set_by::request, hold::on_resume, scope::training},
                         real<double>({0, 1e9, true}),
                         "The initial step size of the search for the scale.", member,
                         [](auto& a) -> decltype(&a.step) { return &a.step; }));
}

}  // namespace

std::vector<key> adversary_keys() {
  std::vector<key> all;
  all.push_back(
      make_key({"adversaries.count", set_by::anybody, hold::on_resume, scope::training},
               whole<std::size_t>(0, nodes_max),
               "The number of Byzantine nodes. Without `nodes`, they have the highest numbers.",
               [](auto& o) { return &o.adversaries.count; }));
  all.push_back(attack_choice());
  all.push_back(make_key(
      {"adversaries.in_every_draw", set_by::request, hold::on_resume, scope::training}, flag(),
      "With `rounds.sample`, each round's sample has the same fraction of "
      "adversaries as the whole swarm.",
      [](auto& o) { return &o.adversaries.in_every_draw; }));
  all.push_back(
      make_key({"adversaries.in_bucket", set_by::request, hold::on_resume, scope::training},
               one_of<bucket_attack>({{"own_update", bucket_attack::own_update},
                                      {"whole_sum", bucket_attack::whole_sum},
                                      {"random_words", bucket_attack::random_words}}),
               "With secure aggregation, whether the attack forges the adversary's own "
               "update or its bucket's whole sum, or is replaced by random words.",
               [](auto& o) { return &o.adversaries.in_bucket; }));
  add_behaviour(all);
  add_strength(all);
  all.push_back(held_key({"adversaries.target", set_by::request, hold::on_resume, scope::training},
                         whole<std::uint32_t>(0, nodes_max),
                         "The honest node to copy. If its update is missing, the lowest-numbered "
                         "honest update is copied.",
                         member, [](auto& a) -> decltype(&a.target) { return &a.target; }));
  all.push_back(
      held_key({"adversaries.warmup", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(0, 1'000'000),
               "After this many rounds, the attack copies the node that is most extreme along the "
               "direction of largest honest variance. 0 always copies `target`.",
               member, [](auto& a) -> decltype(&a.warmup) { return &a.warmup; }));
  all.push_back(held_key(
      {"adversaries.direction", set_by::request, hold::on_resume, scope::training},
      one_of<enum attack::direction>({{"deviation", attack::direction::deviation},
                                      {"sign", attack::direction::sign},
                                      {"unit", attack::direction::unit}}),
      "The direction of the perturbation: opposite to each coordinate's standard deviation "
      "(`deviation`), to the sign of the mean update (`sign`), or to the mean update (`unit`).",
      member, [](auto& a) -> decltype(&a.direction) { return &a.direction; }));
  all.push_back(
      held_key({"adversaries.trigger", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, 1'000),
               "The side length, in pixels, of the square trigger in the corner of the image.",
               member, [](auto& a) -> decltype(&a.trigger) { return &a.trigger; }));
  all.push_back(held_key({"adversaries.label", set_by::request, hold::on_resume, scope::training},
                         whole<std::uint32_t>(0, 1'000'000),
                         "The target class for images with the trigger.", member,
                         [](auto& a) -> decltype(&a.label) { return &a.label; }));
  all.push_back(held_key({"adversaries.share", set_by::request, hold::on_resume, scope::training},
                         fraction<double>(),
                         "The fraction of an adversary's examples that carry the trigger.", member,
                         [](auto& a) -> decltype(&a.share) { return &a.share; }));
  return all;
}

}  // namespace starling::deploy
