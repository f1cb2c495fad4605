#include "aggregation/catalogue/rule_description.hpp"
#include "aggregation/catalogue/rules.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/keys/bounds.hpp"

// The aggregation rule, weights and reputation, and how nodes agree on the result.

namespace starling::deploy {
namespace {

/// No radius is written as its limit, because stored hashes and other hosts have that number.
value<std::optional<double>> clipping_radius() {
  const auto number = real<double>({0, float_max, true});
  return {number.type, number.accepted,
          [read = number.read](const node& from, const std::filesystem::path& folder,
                               std::optional<double>& into) {
            return read(from, folder, into.emplace());
          },
          [](const std::optional<double>& radius) {
            return printed(radius.value_or(rule::centered_clipping::default_radius));
          }};
}

/// Where a rule holds f: one without a use for it does where there is a step before it.
template <class Options>
auto byzantine_of(Options& o) {
  using pointer = std::conditional_t<std::is_const_v<Options>, const std::size_t*, std::size_t*>;
  const bool used = !o.before.empty() || aggregation::uses_byzantine(o.rule);
  return std::visit(
      [used](auto& rule) -> pointer {
        if constexpr (requires { rule.byzantine_max; }) {
          return used ? &rule.byzantine_max : nullptr;
        } else {
          return nullptr;
        }
      },
      o.rule);
}

value<std::vector<before>> steps_before() {
  return list(one_of<before>({{"nnm", before::nnm},
                              {"bucketing", before::bucketing},
                              {"clipping", before::clipping},
                              {"arc", before::arc}}),
              0, 8);
}

value<std::optional<messages::node_id>> node_or_own() {
  return or_word(whole<messages::node_id>(0, 4'294'967'295U), "own", "own, or a node's number");
}

void add_coordination(std::vector<key>& all) {
  all.push_back(
      make_key({"coordination.mode", set_by::anybody, hold::all_hosts, scope::training},
               one_of<coordination_mode>(
                   {{"gossip", coordination_mode::gossip}, {"vote", coordination_mode::vote}}),
               "With `gossip`, each node continues from its own aggregate and no model is final. "
               "With `vote`, all nodes agree on one model before the next round.",
               [](auto& o) { return &o.coordination.mode; }));
  all.push_back(
      make_key({"coordination.byzantine", set_by::anybody, hold::all_hosts, scope::training},
               or_word(whole<std::size_t>(0, 1000), "most", "most, or a whole number"),
               "Voting: the number f of Byzantine voters to tolerate, where n ≥ 3 f + 1. "
               "`most` picks the largest such f.",
               [](auto& o) { return &o.coordination.byzantine; }));
  all.push_back(make_key({"coordination.wait", set_by::anybody, hold::on_resume, scope::training},
                         duration(std::chrono::milliseconds(1)),
                         "Voting: the timeout of each step in the first attempt. The n-th attempt "
                         "waits n times as long. Without `rounds.deadline`, the default is at "
                         "least the emulated latency.",
                         [](auto& o) { return &o.coordination.wait; }));
}

value<std::vector<rule_change>> rule_changes() {
  auto byzantine = part(
      "byzantine", or_word(whole<std::size_t>(0, 1'000'000), "same", "same, or a whole number"),
      &rule_change::byzantine,
      "The number of Byzantine nodes to tolerate. `same` keeps the number or ratio of the first "
      "rule.");
  byzantine.required = false;
  auto before = part("before", steps_before(), &rule_change::before,
                     "Pre-aggregation steps, as in `aggregation.before`.");
  before.required = false;
  return list(
      record<rule_change>({part("round", whole<messages::round_number>(2, count_max),
                                &rule_change::round, "The first round in which the rule applies."),
                           part("rule", text(64, false), &rule_change::rule,
                                "The name of the rule. It uses its default parameters."),
                           byzantine, before},
                          [](const rule_change&) { return std::string(); }),
      0, 1'000);
}

void add_rule_parameters(std::vector<key>& all) {
  constexpr auto member = [](auto& o) -> auto& {
    return o.aggregation.rule;
  };
  all.push_back(held_key(
      {"aggregation.iterations", set_by::anybody, hold::all_hosts, scope::training},
      whole<std::size_t>(0, 1'000'000),
      "Geometric median: the number of Weiszfeld iterations (0 runs to convergence). Centered "
      "clipping: the number of iterations. DnC: the number of coordinate samples.",
      member, [](auto& r) -> decltype(&r.iterations) { return &r.iterations; }));
  all.push_back(
      held_key({"aggregation.smoothing", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, float_max, true}),
               "The lower bound on distances when the number of Weiszfeld iterations is fixed.",
               member, [](auto& r) -> decltype(&r.smoothing) { return &r.smoothing; }));
  all.push_back(held_key({"aggregation.radius", set_by::anybody, hold::all_hosts, scope::training},
                         clipping_radius(),
                         "The clipping radius (tau), which bounds the influence of one update.",
                         member, [](auto& r) -> decltype(&r.radius) { return &r.radius; }));
  all.push_back(
      held_key({"aggregation.derive_radius", set_by::anybody, hold::all_hosts, scope::training},
               or_word(flag(), "auto", "auto, true, false"),
               "Clip at the median distance of the updates, if that is less than `radius`. "
               "Without this key, it is true unless `radius` is set. A stated `auto` is true if "
               "`radius` is 10.",
               member, [](auto& r) -> decltype(&r.derive_radius) { return &r.derive_radius; }));
  all.push_back(
      make_key({"aggregation.threat", set_by::anybody, hold::all_hosts, scope::training},
               one_of<threat>({{"untargeted", threat::untargeted}, {"backdoor", threat::backdoor}}),
               "What the automatic defence is chosen for: attacks on the accuracy, or backdoors.",
               [](auto& o) { return &o.aggregation.threat; }));
  all.push_back(
      held_key({"aggregation.coordinates", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(1, count_max), "The number of coordinates to sample (b).", member,
               [](auto& r) -> decltype(&r.coordinates) { return &r.coordinates; }));
  all.push_back(
      held_key({"aggregation.filter", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, 1000, true}),
               "The filtering fraction (c): each iteration excludes filter · byzantine updates.",
               member, [](auto& r) -> decltype(&r.filter) { return &r.filter; }));
}

template <class... Rules>
key rule_choice(const std::variant<Rules...>& /*any*/) {
  return choice_key<rule::options>(
      {"aggregation.rule", set_by::anybody, hold::all_hosts, scope::training},
      "The aggregation rule.", [](swarm_options& o) { return &o.aggregation.rule; },
      kind<Rules>{aggregation::description_of(Rules()).name,
                  aggregation::description_of(Rules()).sentence}...);
}

void add_belief(std::vector<key>& all) {
  constexpr auto member = [](auto& o) -> auto& {
    return o.aggregation.rule;
  };
  all.push_back(rule_choice(rule::options()));
  all.push_back(
      make_key({"aggregation.byzantine", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(0, 1'000'000),
               "The number of Byzantine nodes in the swarm to tolerate, including those "
               "that send nothing. Without `rule` "
               "and `before`, it selects a defence. With `mean`, `centered_clipping`, "
               "`foolsgold` and `fltrust`, it applies only to the steps in `before`.",
               [](auto& o) { return byzantine_of(o.aggregation); }));
  all.push_back(held_key({"aggregation.chosen", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(0, 1'000'000),
                         "The number of updates to average. 0 means n - byzantine - 2.", member,
                         [](auto& r) -> decltype(&r.chosen) { return &r.chosen; }));
  all.push_back(make_key(
      {"aggregation.byzantine_ratio", set_by::anybody, hold::all_hosts, scope::training},
      real<double>({0, 0.5}),
      "If not 0, replaces `byzantine` with this fraction of the expected updates, rounded down.",
      [](auto& o) { return &o.aggregation.byzantine_ratio; }));
  all.push_back(make_key(
      {"aggregation.before", set_by::anybody, hold::all_hosts, scope::training}, steps_before(),
      "Pre-aggregation steps, applied in the order given: nearest neighbour mixing "
      "(`nnm`), `bucketing`, norm `clipping` and adaptive robust clipping (`arc`).",
      [](auto& o) { return &o.aggregation.before; }));
  all.push_back(make_key({"aggregation.bucket", set_by::anybody, hold::all_hosts, scope::training},
                         whole<std::size_t>(1, 1'000'000),
                         "Bucketing: the number of updates per bucket.",
                         [](auto& o) { return &o.aggregation.bucket; }));
  all.push_back(
      make_key({"aggregation.norm_max", set_by::anybody, hold::all_hosts, scope::training},
               real<double>({0, float_max, true}), "Clipping: the maximum norm of an update.",
               [](auto& o) { return &o.aggregation.norm_max; }));
  add_rule_parameters(all);
  all.push_back(make_key({"aggregation.trusted", set_by::anybody, hold::all_hosts, scope::training},
                         node_or_own(),
                         "The node whose update `monna` and `fltrust` use as the reference. `own` "
                         "means the aggregating node.",
                         [](auto& o) { return &o.aggregation.trusted; }));
  all.push_back(
      make_key({"aggregation.threads", set_by::request, hold::free, scope::training},
               whole<std::size_t>(1, 1'024),
               "The number of threads per aggregation. The result is bit-identical for any number.",
               [](auto& o) { return &o.aggregation.threads; }));
  all.push_back(make_key({"aggregation.changes", set_by::request, hold::all_hosts, scope::training},
                         rule_changes(), "A schedule of rules for later rounds, in order.",
                         [](auto& o) { return &o.aggregation.changes; }));
  all.push_back(held_key({"aggregation.name", set_by::request, hold::all_hosts, scope::training},
                         text(64, false), "The name under which the rule was registered.", member,
                         [](auto& r) -> decltype(&r.name) { return &r.name; }));
  all.back().required = true;
}

}  // namespace

std::vector<key> coordination_keys() {
  std::vector<key> all;
  add_coordination(all);
  return all;
}

std::vector<key> belief_keys() {
  std::vector<key> all;
  add_belief(all);
  return all;
}

std::vector<key> suspicion_keys() {
  std::vector<key> all;
  all.push_back(
      make_key({"aggregation.detect", set_by::anybody, hold::all_hosts, scope::training},
               one_of<detector>({{"none", detector::none},
                                 {"distance", detector::distance},
                                 {"spectral", detector::spectral}}),
               "The outlier detector, whose findings count against the sender's reputation. "
               "`distance` flags updates far from most others and needs three updates; `spectral` "
               "flags outliers along the direction of largest variance and needs four.",
               [](auto& o) { return &o.aggregation.detect; }));
  all.push_back(make_key(
      {"aggregation.verify.best", set_by::request, hold::all_hosts, scope::training}, flag(),
      "Swarm optimizers: re-evaluate the reported points, best first, until one is confirmed.",
      [](auto& o) { return &o.aggregation.verify.best; }));
  all.push_back(make_key(
      {"aggregation.verify.share", set_by::request, hold::all_hosts, scope::training},
      fraction<double>(),
      "Swarm optimizers: the fraction of the other reported points that is also re-evaluated.",
      [](auto& o) { return &o.aggregation.verify.share; }));
  all.push_back(
      make_key({"aggregation.weights.samples", set_by::anybody, hold::all_hosts, scope::training},
               flag(), "Weight each update by its number of training examples.",
               [](auto& o) { return &o.aggregation.weights.samples; }));
  all.push_back(
      make_key({"aggregation.weights.staleness", set_by::anybody, hold::all_hosts, scope::training},
               flag(), "Asynchronous rounds: give stale updates less weight.",
               [](auto& o) { return &o.aggregation.weights.staleness; }));
  all.push_back(make_key(
      {"aggregation.weights.reputation", set_by::anybody, hold::all_hosts, scope::training}, flag(),
      "Weight each update by its sender's reputation. Applies to the rules that "
      "use weights: `mean`, `geometric_median` and `centered_clipping`.",
      [](auto& o) { return &o.aggregation.weights.reputation; }));
  all.push_back(make_key(
      {"aggregation.weights.topology", set_by::anybody, hold::all_hosts, scope::training}, flag(),
      "Weight each update by how well its sender is connected, as seen from the "
      "aggregating node. Applies to the same rules as `reputation`.",
      [](auto& o) { return &o.aggregation.weights.topology; }));
  all.push_back(make_key(
      {"aggregation.reputation.enabled", set_by::anybody, hold::all_hosts, scope::training}, flag(),
      "Track the reputation of peers. It is always tracked with a detector, or "
      "with weights by reputation or topology.",
      [](auto& o) { return &o.aggregation.reputation.enabled; }));
  all.push_back(make_key({"aggregation.reputation.quarantine_below", set_by::anybody,
                          hold::all_hosts, scope::training},
                         real<double>({0, 0.5}),
                         "A node whose reputation falls below this value is quarantined, and its "
                         "updates are ignored. 0 disables quarantine.",
                         [](auto& o) { return &o.aggregation.reputation.quarantine_below; }));
  all.push_back(
      make_key({"aggregation.reputation.parole", set_by::anybody, hold::all_hosts, scope::training},
               whole<std::size_t>(1, 1'000'000'000),
               "The number of rounds of good behaviour that ends a quarantine.",
               [](auto& o) { return &o.aggregation.reputation.parole; }));
  all.push_back(make_key(
      {"aggregation.reputation.forgetting", set_by::anybody, hold::all_hosts, scope::training},
      fraction<double>(),
      "The forgetting factor applied to past behaviour in each round. 1 forgets nothing.",
      [](auto& o) { return &o.aggregation.reputation.forgetting; }));
  all.push_back(make_key(
      {"aggregation.reputation.path", set_by::file, hold::free, scope::training}, path(true),
      "The file from which `starling run` loads reputations at the start, if it exists, "
      "and to which it saves them at the end. If empty, they are not saved.",
      [](auto& o) { return &o.aggregation.reputation.path; }));
  return all;
}

}  // namespace starling::deploy
