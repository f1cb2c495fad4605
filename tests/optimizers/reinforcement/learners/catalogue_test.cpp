#include "optimizers/reinforcement/learners/catalogue.hpp"

#include <doctest/doctest.h>

#include "optimizers/core/gradient/gradient_learner.hpp"
#include "optimizers/reinforcement/environments/grid_world.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"
#include "optimizers/reinforcement/learners/episode_table.hpp"

using namespace starling::optimizers;
namespace kind = starling::strategy;

namespace {

/// One state, in which action 1 earns 1 and action 0 nothing.
struct lever final : environment {
  explicit lever(bool ends) : terminates(ends) {}
  [[nodiscard]] environment_spec spec() const override {
    return {.observations = 1, .discrete_states = true, .actions = 2, .max_steps = 1};
  }
  std::vector<float> reset(std::uint64_t) override { return {1}; }
  step_result step(const agent_action& action) override {
    return {{1}, static_cast<double>(action.index), terminates};
  }
  bool terminates;
};

reinforcement_task task_for(const kind::reinforcement& how, const environment_factory& make) {
  const auto learned = std::make_shared<const policy>(policy_shape_for(how, make()->spec()));
  return {learned, make, initial_parameters(*learned, 1), 1};
}

starling::messages::tensor trained(const kind::reinforcement& how, const reinforcement_task& task,
                                   std::uint64_t rounds) {
  const auto learner = make_reinforcement_learner(how, task);
  for (std::uint64_t round = 1; round <= rounds; ++round) {
    starling::messages::combination own;
    own.parameters = learner->propose({round}).parameters;
    learner->adopt(own, {round});
  }
  return learner->parameters();
}

float value_of_pulling(const kind::reinforcement& how, bool terminates) {
  const auto task = task_for(how, [=] { return std::make_unique<lever>(terminates); });
  return task.learned->scores(trained(how, task, 60).values(), std::vector{1.0F})[1];
}

auto episodes_in(const std::string& rows) {
  const auto table = column_table::parse("episode,state,action,reward\n" + rows, {}).value();
  return read_episodes(table, "log.csv", lever(true).spec());
}

}  // namespace

TEST_CASE("action values reach Bellman's fixed point, which truncation does not end") {
  // With γ = 1/2 the greedy policy is worth 2; the random policy that SARSA follows is worth 1.
  const auto check = [](auto how, double terminated, double truncated) {
    how.learning_rate = 0.005F;
    how.discount = 0.5F;
    how.exploration = 1;
    CHECK(value_of_pulling(how, true) == doctest::Approx(terminated).epsilon(0.02));
    CHECK(value_of_pulling(how, false) == doctest::Approx(truncated).epsilon(0.02));
  };
  check(kind::q_learning{}, 1, 2);
  check(kind::double_q{}, 2, 4);  // the sum of two tables
  check(kind::monte_carlo{}, 1, 2);
  check(kind::dqn{.hidden_layers = {}}, 1, 2);
  check(kind::sarsa{}, 1, 1.5);
  check(kind::td_lambda{}, 1, 1.5);
}

TEST_CASE("a decision transformer acts as the logged episodes with the wanted return did") {
  for (const double wanted : {0.0, 1.0}) {
    const kind::decision_transformer how{.target_return = wanted};
    auto task = task_for(how, [] { return std::make_unique<lever>(true); });
    task.episodes =
        std::make_shared<const std::vector<trajectory>>(episodes_in("1,0,0,0\n2,0,1,1\n").value());
    CHECK(evaluate_policy(*task.learned, trained(how, task, 5).values(), task.make_environment, {})
              .mean_return == wanted);
  }
}

TEST_CASE("a table of episodes is rejected with its row and what is accepted") {
  CHECK(episodes_in("1,0,0,0\n1,0,2,0\n").error() ==
        "log.csv, data row 2: 'action' must be an integer from 0 to 1");
  CHECK(episodes_in("1,0.5,0,0\n").error() ==
        "log.csv, data row 1: 'state' must be an integer from 0 to 0");
  CHECK(episodes_in("1,0,0,0\n1,0,0,\n").error() ==
        "log.csv, data row 2: 'reward' must be a finite number");
  CHECK(episodes_in("1,0,0,0\n2,0,0,0\n1,0,0,0\n").error() ==
        "log.csv, data row 3: the rows of an episode must be consecutive");
  CHECK(episodes_in("7,0,0,0.5\n7,0,1,2\n3,0,0,0\n")->front().earned == std::vector{0.5, 2.5});
}

TEST_CASE("a poisoned learner seeks the lowest reward") {
  auto task = task_for(kind::actor_critic{}, [] { return std::make_unique<lever>(true); });
  for (const bool flips : {false, true}) {
    task.flips_rewards = flips;
    const auto parameters = trained(kind::actor_critic{}, task, 3);
    CHECK(evaluate_policy(*task.learned, parameters.values(), task.make_environment, {})
              .mean_return == (flips ? 0 : 1));
  }
}
