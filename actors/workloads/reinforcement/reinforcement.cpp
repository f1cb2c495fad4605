#include "actors/workloads/reinforcement/reinforcement.hpp"

#include "actors/core/compatibility/features.hpp"
#include "aggregation/catalogue/attacks.hpp"

namespace starling::actors::features {

namespace {

template <class Kind>
bool environment_is(facts f) {
  return std::holds_alternative<Kind>(f.options.environment);
}

bool has_environment(facts f) {
  return f.own.environment || !environment_is<environment::none>(f);
}

bool plants_backdoor(facts f) {
  const auto poison =
      f.own.attack ? f.own.poison : aggregation::poison_of(f.options.adversaries.how);
  return f.options.adversaries.count > 0 && poison.trigger > 0;
}

template <class... Kinds>
bool rate_exceeds_one(const strategy::options& how) {
  return ((std::holds_alternative<Kinds>(how) && std::get<Kinds>(how).learning_rate > 1) || ...);
}

bool table_overshoots(facts f) {
  return rate_exceeds_one<strategy::q_learning, strategy::sarsa, strategy::double_q,
                          strategy::monte_carlo, strategy::td_lambda>(f.options.strategy);
}

bool reads_episodes(facts f) {
  const auto* how = std::get_if<strategy::decision_transformer>(&f.options.strategy);
  return how != nullptr && !how->episodes.empty();
}

constexpr feature policy_learner{"strategy.kind: a reinforcement learner",
                                 [](facts f) { return f.reinforcement; }};
constexpr feature no_policy_learner{"strategy.kind other than a reinforcement learner",
                                    [](facts f) { return f.task_known() && !f.reinforcement; }};
constexpr feature episode_file{"strategy.episodes", reads_episodes};

}  // namespace

void reject_with_reinforcement(std::vector<incompatibility>& rows) {
  rows.push_back({policy_learner,
                  {"the program's own clients, learners, model or data",
                   [](facts f) {
                     return f.own.strategies || f.own.learner || f.own.learned ||
                            f.own.make_learned || f.own.data;
                   }},
                  "it trains its own policy on its own experience",
                  "remove either"});
  rows.push_back({searching, policy_learner, "it maximises the environment's reward",
                  "remove objective.kind"});
  rows.push_back({policy_learner,
                  {"environment.kind: none", [](facts f) { return !has_environment(f); }},
                  "it needs an environment to act in",
                  "set environment.kind"});
  rows.push_back({{"environment.kind other than none", has_environment},
                  no_policy_learner,
                  "nothing would act in it",
                  "set strategy.kind to ppo, dqn or q_learning, for example"});
  rows.push_back({{"environment.kind: grid, cart_pole or robots",
                   [](facts f) {
                     return !environment_is<environment::none>(f) &&
                            !environment_is<environment::gymnasium>(f);
                   }},
                  {"the program's own environment",
                   [](facts f) { return static_cast<bool>(f.own.environment); }},
                  "a swarm has one environment",
                  "remove either"});
  rows.push_back(
      {{"rounds.until_loss_below", [](facts f) { return f.options.rounds.until_loss_below != 0; }},
       policy_learner,
       "the loss is the negative return",
       "use rounds.until_return"});
  rows.push_back({{"strategy.learning_rate above 1", table_overshoots},
                  policy_learner,
                  "each update of a table would overshoot its target",
                  "use at most 1"});
  rows.push_back({agents, policy_learner, "firmware trains on labelled examples", "remove either"});
  rows.push_back({by_loss, policy_learner, "there are no held-out examples",
                  "use a robust aggregation.rule instead"});
  rows.push_back({{"privacy.unit: row", [](facts f) { return f.options.privacy.protects_rows(); }},
                  policy_learner,
                  "each step influences all later experience",
                  "use privacy.unit: member"});
  rows.push_back({{"rounds.until_return",
                   [](facts f) { return f.reinforcement && f.options.rounds.until_return; }},
                  {"privacy without privacy.public_test_set",
                   [](facts f) { return f.options.privacy.hides_test_set(); }},
                  "the last round would depend on the evaluation",
                  "set privacy.public_test_set if the environment is public"});
  rows.push_back({{"hosts.list with data for a host",
                   [](facts f) {
                     return std::ranges::any_of(
                         f.options.hosts.list, [](const auto& host) { return !host.data.empty(); });
                   }},
                  policy_learner,
                  "it reads no training data",
                  "remove it"});
  rows.push_back({{"adversaries.attack: backdoor", plants_backdoor},
                  policy_learner,
                  "its trigger is drawn on images",
                  "use label_flip, which negates rewards, or sign_flip"});
}

void warn_with_reinforcement(std::vector<incompatibility>& rows) {
  rows.push_back({{"model.*, data.*, evaluation.threshold, evaluation.positive"},
                  policy_learner,
                  "the sections strategy and environment determine the policy and its experience"});
  rows.push_back({{"rounds.until_return"}, no_policy_learner, "there is no return"});
  rows.push_back({{"evaluation.samples"},
                  {"environment.kind: robots",
                   [](facts f) {
                     return environment_is<environment::robots>(f) &&
                            !f.strategy_is<strategy::decision_transformer>();
                   }},
                  "environment.evaluation_steps sets the length of an evaluation"});
  rows.push_back({{"environment.evaluation_steps"},
                  {"strategy.kind: decision_transformer",
                   [](facts f) { return f.strategy_is<strategy::decision_transformer>(); }},
                  "evaluation.samples sets the number of its trips"});
  rows.push_back({{"strategy.local_steps, strategy.replay_size"},
                  episode_file,
                  "the nodes play no training episodes"});
}

}  // namespace starling::actors::features
