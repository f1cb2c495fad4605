// The environment, and the learners that act in it.

#include <nlohmann/json.hpp>
#include "deploy/config/key.hpp"
#include "deploy/config/key_registry.hpp"
#include "deploy/config/keys/bounds.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"

namespace starling::deploy {

namespace {

/// Any number, or the word that stands for none.
value<std::optional<double>> number_or(const std::string& word) {
  const auto number = real<double>({-float_max, float_max});
  const std::string accepted = "any number, " + word;
  const auto read = [=](const node& from, const std::filesystem::path& folder,
                        std::optional<double>& into) -> outcome {
    into.reset();
    if (from.what == node::kind::scalar && from.text == word) return std::nullopt;
    auto wrong = number.read(from, folder, into.emplace());
    if (wrong) wrong->accepted = accepted;
    return wrong;
  };
  return {"number", accepted, read,
          [=](const std::optional<double>& x) { return x ? number.write(*x) : word; }};
}

nlohmann::json json_of_setting(const node& from) {
  using nlohmann::json;
  if (from.what == node::kind::null) return nullptr;
  if (from.what == node::kind::scalar) {
    if (from.is_quoted) return from.text;
    if (auto read = json::parse(from.text, nullptr, false); !read.is_discarded()) return read;
    if (from.text == "True" || from.text == "False") return from.text == "True";
    double number = 0;
    return read_real(from, "", number) ? json(from.text) : json(number);
  }
  json all = from.what == node::kind::map ? json::object() : json::array();
  for (const auto& child : from.children)
    (all.is_object() ? all[child.key] : all.emplace_back()) = json_of_setting(child);
  return all;
}

value<std::string> keyword_arguments() {
  constexpr const char* accepted = "names with numbers, booleans, texts, lists or maps";
  const auto read = [](const node& from, const std::filesystem::path& /*folder*/,
                       std::string& into) -> outcome {
    if (from.what != node::kind::map)
      return complain(from, "expected a map, found " + describe(from), accepted);
    into = json_of_setting(from).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    return std::nullopt;
  };
  return {"map", accepted, read, [](const std::string& text) { return text; }};
}

void add_return_keys(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(held_key({"strategy.discount", set_by::request, hold::on_resume, scope::training},
                         fraction<float>(), "The discount factor γ of future rewards.", member,
                         [](auto& s) -> decltype(&s.discount) { return &s.discount; }));
  all.push_back(held_key(
      {"strategy.lambda", set_by::request, hold::on_resume, scope::training}, fraction<float>(),
      "The decay λ of eligibility traces, or of generalised advantage estimation.", member,
      [](auto& s) -> decltype(&s.lambda) { return &s.lambda; }));
  all.push_back(
      held_key({"strategy.exploration", set_by::request, hold::on_resume, scope::training},
               fraction<float>(), "The probability ε of a random action during training.", member,
               [](auto& s) -> decltype(&s.exploration) { return &s.exploration; }));
  all.push_back(held_key(
      {"strategy.exploration_steps", set_by::request, hold::on_resume, scope::training},
      whole<std::size_t>(0, count_max),
      "The environment steps of each node in which ε falls from 1 to `exploration`.", member,
      [](auto& s) -> decltype(&s.exploration_steps) { return &s.exploration_steps; }));
  all.push_back(held_key({"strategy.entropy", set_by::request, hold::on_resume, scope::training},
                         real<float>({0, float_max}),
                         "The weight of the entropy bonus, which encourages exploration.", member,
                         [](auto& s) -> decltype(&s.entropy) { return &s.entropy; }));
  all.push_back(
      held_key({"strategy.value_weight", set_by::request, hold::on_resume, scope::training},
               real<float>({0, float_max}), "The weight of the critic's squared error in the loss.",
               member, [](auto& s) -> decltype(&s.value_weight) { return &s.value_weight; }));
  all.push_back(
      held_key({"strategy.clip_range", set_by::request, hold::on_resume, scope::training},
               real<float>({0, 1, true}),
               "How far the ratio of an action's new and old probability may move from 1.", member,
               [](auto& s) -> decltype(&s.clip_range) { return &s.clip_range; }));
  all.push_back(held_key({"strategy.epochs", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(1, 10'000),
                         "The number of passes over each round's experience.", member,
                         [](auto& s) -> decltype(&s.epochs) { return &s.epochs; }));
}

void add_experience_keys(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  all.push_back(
      held_key({"strategy.gradient_steps", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, count_max), "The number of gradient steps per round.", member,
               [](auto& s) -> decltype(&s.gradient_steps) { return &s.gradient_steps; }));
  all.push_back(
      held_key({"strategy.replay_size", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, count_max),
               "The environment steps that each node keeps: DQN the latest, a decision "
               "transformer those of its best episodes.",
               member, [](auto& s) -> decltype(&s.replay_size) { return &s.replay_size; }));
  all.push_back(
      held_key({"strategy.target_interval", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, count_max),
               "The environment steps between two updates of the target network.", member,
               [](auto& s) -> decltype(&s.target_interval) { return &s.target_interval; }));
  all.push_back(held_key({"strategy.episodes", set_by::file, hold::on_resume, scope::training},
                         path(true),
                         "A table of logged episodes, from which all nodes of this process learn. "
                         "Without it, each node logs its own.",
                         member, [](auto& s) -> decltype(&s.episodes) { return &s.episodes; }));
  all.push_back(held_key(
      {"strategy.target_return", set_by::request, hold::on_resume, scope::training},
      number_or("auto"),
      "The return that the policy is asked to achieve. `auto` takes it from the environment.",
      member, [](auto& s) -> decltype(&s.target_return) { return &s.target_return; }));
}

void add_policy_keys(std::vector<key>& all) {
  constexpr auto member = &swarm_options::strategy;
  constexpr std::size_t depth_max = optimizers::policy_shape::layers_max;
  const auto extent = whole<std::size_t>(1, optimizers::policy_shape::units_max);
  all.push_back(
      held_key({"strategy.hidden_layers", set_by::request, hold::on_resume, scope::training},
               list(extent, 0, depth_max),
               "The sizes of the hidden layers of the policy, and of its critic.", member,
               [](auto& s) -> decltype(&s.hidden_layers) { return &s.hidden_layers; }));
  all.push_back(held_key(
      {"strategy.action_mask", set_by::request, hold::on_resume, scope::training}, flag(),
      "Choose only among the actions that the environment allows, as in `info[\"action_mask\"]`.",
      member, [](auto& s) -> decltype(&s.action_mask) { return &s.action_mask; }));
  all.push_back(held_key({"strategy.context", set_by::request, hold::on_resume, scope::training},
                         extent, "The number of steps that the transformer sees.", member,
                         [](auto& s) -> decltype(&s.context) { return &s.context; }));
  all.push_back(held_key({"strategy.width", set_by::request, hold::on_resume, scope::training},
                         extent, "The transformer's embedding size.", member,
                         [](auto& s) -> decltype(&s.width) { return &s.width; }));
  all.push_back(held_key({"strategy.heads", set_by::request, hold::on_resume, scope::training},
                         extent, "The number of attention heads. It must divide `width`.", member,
                         [](auto& s) -> decltype(&s.heads) { return &s.heads; }));
  all.push_back(held_key({"strategy.blocks", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(1, depth_max), "The number of transformer blocks.",
                         member, [](auto& s) -> decltype(&s.blocks) { return &s.blocks; }));
}

}  // namespace

std::vector<key> reinforcement_strategy_keys() {
  std::vector<key> all;
  add_return_keys(all);
  add_experience_keys(all);
  add_policy_keys(all);
  return all;
}

std::vector<key> environment_keys() {
  constexpr auto member = &swarm_options::environment;
  constexpr std::size_t steps_max = 10'000'000;
  std::vector<key> all;
  all.push_back(choice_key<environment::options>(
      {"environment.kind", set_by::request, hold::on_resume, scope::training},
      "Where a reinforcement learner acts.", [](swarm_options& o) { return &o.environment; },
      kind<environment::none>{"none", "the swarm does not learn from reward"},
      kind<environment::grid>{"grid", "a walk from one corner of a grid to the opposite one"},
      kind<environment::cart_pole>{"cart_pole", "balancing a pole, as in Gymnasium's CartPole-v1"},
      kind<environment::robots>{"robots", "robots that drive to their goals and avoid collisions"},
      kind<environment::gymnasium>{"gymnasium", "an environment of Gymnasium; only from Python"}));
  all.push_back(held_key({"environment.id", set_by::request, hold::on_resume, scope::training},
                         text(256, false),
                         "The name under which it is registered, such as `Acrobot-v1`.", member,
                         [](auto& s) -> decltype(&s.id) { return &s.id; }));
  all.back().required = true;
  all.push_back(held_key({"environment.kwargs", set_by::request, hold::on_resume, scope::training},
                         keyword_arguments(),
                         "Arguments for `gymnasium.make`, such as `{is_slippery: false}`.", member,
                         [](auto& s) -> decltype(&s.kwargs) { return &s.kwargs; }));
  all.push_back(
      held_key({"environment.max_steps", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(0, steps_max),
               "An episode is truncated after this many steps. Only `gymnasium` accepts "
               "0, which keeps the registered limit.",
               member, [](auto& s) -> decltype(&s.max_steps) { return &s.max_steps; }));
  all.push_back(held_key({"environment.side", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(2, 100), "The number of cells along each side.", member,
                         [](auto& s) -> decltype(&s.side) { return &s.side; }));
  all.push_back(held_key({"environment.slip", set_by::request, hold::on_resume, scope::training},
                         fraction<double>(),
                         "The probability that a random move replaces the chosen one.", member,
                         [](auto& s) -> decltype(&s.slip) { return &s.slip; }));
  all.push_back(held_key({"environment.count", set_by::request, hold::on_resume, scope::training},
                         whole<std::size_t>(1, 200), "The number of robots in the arena.", member,
                         [](auto& s) -> decltype(&s.count) { return &s.count; }));
  all.push_back(held_key({"environment.arena", set_by::request, hold::on_resume, scope::training},
                         real<double>({6, 100}),
                         "The length of the square arena's side, in metres.", member,
                         [](auto& s) -> decltype(&s.arena) { return &s.arena; }));
  all.push_back(
      held_key({"environment.evaluation_steps", set_by::request, hold::on_resume, scope::training},
               whole<std::size_t>(1, steps_max),
               "The number of steps that the whole fleet drives in each evaluation.", member,
               [](auto& s) -> decltype(&s.evaluation_steps) { return &s.evaluation_steps; }));
  return all;
}

key until_return_key() {
  return make_key(
      {"rounds.until_return", set_by::request, hold::free, scope::training}, number_or("never"),
      "Reinforcement learning stops when the mean return of an evaluation reaches this value.",
      [](auto& o) { return &o.rounds.until_return; });
}

void register_workloads(key_registry& into) {
  into.objective = objective_keys;
  into.environment = environment_keys;
  into.search = swarm_strategy_keys;
  into.reinforcement = reinforcement_strategy_keys;
  into.until_return = [] { return std::vector{until_return_key()}; };
}

}  // namespace starling::deploy
