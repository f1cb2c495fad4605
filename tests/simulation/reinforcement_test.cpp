#include <doctest/doctest.h>

#include <cmath>
#include <fstream>
#include <stdexcept>

#include "actors/core/swarm/prepare.hpp"
#include "actors/core/swarm/swarm_driver.hpp"
#include "actors/network/host/wire/file_marks.hpp"
#include "actors/workloads/reinforcement/policy_task.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "deploy/library/saved_model.hpp"
#include "deploy/library/swarm_builder.hpp"
#include "deploy/report/reinforcement/reinforcement_figures.hpp"
#include "deploy/report/run_json.hpp"
#include "optimizers/onnx/onnx_export.hpp"
#include "optimizers/onnx/onnx_import.hpp"
#include "optimizers/reinforcement/evaluation/fleet_evaluation.hpp"
#include "tests/support/places.hpp"
#include "tests/support/scratch_folder.hpp"

using namespace starling;

namespace {

swarm mesh_of(std::size_t nodes) {
  return swarm_builder().nodes(nodes).topology(topology::mesh{}).evaluation({.every = 0}).build();
}

swarm_options options_in(const std::string& text) {
  return deploy::read_swarm_text(text, "test", ".").value().options;
}

saved_model exported(const saved_model& saved) {
  return {std::in_place,
          optimizers::from_onnx(optimizers::to_onnx(saved.details(), "").value()).value()};
}

/// The best action is the observation, followed by the upper bound.
struct aiming final : optimizers::environment {
  [[nodiscard]] optimizers::environment_spec spec() const override {
    return {.observations = 1, .action_low = {-INFINITY, -1}, .action_high = {INFINITY, 0.25F}};
  }
  std::vector<float> reset(std::uint64_t seed) override {
    target = static_cast<float>(messages::random_source(seed).uniform(-1, 1));
    return {target};
  }
  optimizers::step_result step(const optimizers::agent_action& action) override {
    if (action.values[1] > 0.25F) throw std::logic_error("out of bounds");
    return {{target}, action.values[1] - std::abs(action.values[0] - target), true};
  }
  float target = 0;
};

}  // namespace

TEST_CASE(
    "each reinforcement learner crosses the grid, and its saved and exported policies agree") {
  for (std::size_t kind = 0; kind < std::variant_size_v<strategy::reinforcement>; ++kind) {
    CAPTURE(kind);
    const support::scratch_folder folder;
    auto run = std::visit(
        [](const auto& how) {
          return mesh_of(4)
              .learn(environment::grid{}, how)
              .max_rounds(10'240 / how.work.local_steps);
        },
        deploy::alternative_at<strategy::reinforcement>(kind));
    const auto result = run.virtual_time().report(folder.path() / "run").run();
    CHECK(result.samples == 4 * 10'240);
    const auto task = actors::policy_task_of(run.options(), {});
    const auto score =
        optimizers::evaluate_policy(*task.learned, result.model.values(), task.make_environment,
                                    {.episodes = 500, .max_steps = 16});
    CHECK(score.success_rate.value() > 0.9);

    const saved_model saved(folder.path() / "run");
    CHECK(saved.details().parameters == result.model);
    std::vector<float> inputs(20 * saved.inputs());
    for (std::size_t i = 0; i < inputs.size(); i += 26) inputs[i] = 1;
    const auto ours = saved.predict(inputs);
    const auto onnx = exported(saved).predict(inputs);
    CHECK(onnx.classes == std::vector<std::string>{"up", "right", "down", "left"});
    REQUIRE(onnx.probabilities.size() == 80);
    for (std::size_t i = 0; i < 80; ++i)
      CHECK(std::abs(onnx.probabilities[i] - ours.probabilities[i]) < 1e-4F);
  }
}

TEST_CASE("PPO learns continuous actions in a program's own environment") {
  const support::scratch_folder folder;
  const auto result =
      mesh_of(2)
          .learn([] { return std::make_unique<aiming>(); },
                 strategy::ppo{.learning_rate = 0.003F, .hidden_layers = {16}, .work = {512}})
          .max_rounds(30)
          .virtual_time()
          .report(folder.path() / "run")
          .run();
  CHECK(result.metrics.at("return") > 0.2);
  CHECK(std::isnan(result.accuracy));
  const saved_model saved(folder.path() / "run");
  for (const auto& model : {saved, exported(saved)}) {
    const auto actions = model.predict({-0.5F, 0.5F});
    REQUIRE(actions.width == 2);
    CHECK(std::abs(actions.answers[0] + 0.5F) < 0.1F);
    CHECK(std::abs(actions.answers[2] - 0.5F) < 0.1F);
    CHECK(to_csv(actions).starts_with("predicted_0,predicted_1\n"));
    CHECK(to_json(actions).ends_with(",0.25]}\n]}\n"));
  }
}

TEST_CASE("PPO balances the pole, and a run that starts from its policy does so at once") {
  const support::scratch_folder folder;
  const auto swarm = swarm_builder().nodes(2).topology(topology::star{}).build();
  const auto first = swarm.learn(environment::cart_pole{})
                         .until_return(475)
                         .max_rounds(30)
                         .virtual_time()
                         .report(folder.path() / "run")
                         .run();
  CHECK(first.stopped_by == stop_reason::loss_reached);
  CHECK(first.metrics.at("return") >= 475);
  const auto second = swarm.learn(environment::cart_pole{}, strategy::ppo{.learning_rate = 1e-9F})
                          .start_from(folder.path() / "run")
                          .max_rounds(1)
                          .run();
  CHECK(second.metrics.at("return") > 450);
}

TEST_CASE("the other learners with networks balance the pole for half an episode") {
  const auto swarm =
      swarm_builder().nodes(4).topology(topology::mesh{}).evaluation({.every = 10}).build();
  for (const auto& how : std::vector<strategy::options>{strategy::actor_critic{}, strategy::dqn{},
                                                        strategy::decision_transformer{}}) {
    CAPTURE(how.index());
    const auto result = swarm.learn(environment::cart_pole{}, how)
                            .until_return(250)
                            .max_rounds(300)
                            .virtual_time()
                            .run();
    CHECK(result.stopped_by == stop_reason::loss_reached);
  }
}

TEST_CASE("a swarm file names a program's own environment") {
  extensions().environment("aiming", "aims", [] { return std::make_unique<aiming>(); }).install();
  const auto options = options_in("environment: {kind: aiming}\nstrategy: {kind: actor_critic}");
  CHECK(training(options, {}, {}).max_rounds(1).run().metrics.at("episode_length") == 1);
  extensions().install();
}

TEST_CASE("a learner that does not fit its environment is rejected with the key") {
  const auto rejected_key = [](const std::string& where, const std::string& how) -> std::string {
    try {
      training(options_in("environment: {kind: " + where + "}\nstrategy: {kind: " + how + "}"), {},
               {})
          .max_rounds(1)
          .run();
    } catch (const invalid_swarm& error) {
      return error.key();
    }
    return "none";
  };
  CHECK(rejected_key("none", "ppo") == "strategy.kind");
  CHECK(rejected_key("grid", "sarsa, learning_rate: 50") == "strategy.learning_rate");
  CHECK(rejected_key("grid", "sgd") == "environment.kind");
  CHECK(rejected_key("cart_pole", "sarsa") == "strategy.kind");
  CHECK(rejected_key("gymnasium, id: Acrobot-v1", "ppo") == "environment.kind");
  CHECK(rejected_key("robots, count: 100", "ppo") == "environment.count");
  CHECK(rejected_key("robots", "decision_transformer") == "strategy.kind");
  CHECK(rejected_key("robots, count: 1", "decision_transformer") == "strategy.target_return");
  CHECK(rejected_key("grid", "decision_transformer, heads: 5") == "strategy.heads");
  CHECK(rejected_key("grid", "decision_transformer, episodes: absent.csv") == "strategy.episodes");
  CHECK(rejected_key("grid, side: 100", "dqn, replay_size: 1000000000") == "strategy");
}

TEST_CASE("hosts whose environments differ do not have the same swarm file") {
  const auto marks = [](const std::string& where, const char* description) {
    return deploy::file_marks(options_in("strategy: {kind: ppo}\nenvironment: " + where),
                              description);
  };
  using actors::differing_sections;
  CHECK(differing_sections(marks("{kind: grid, slip: 0.2}", ""), marks("{kind: grid}", "")) ==
        "environment");
  CHECK(differing_sections(marks("{}", "lake"), marks("{}", "cliff")) == "environment");
  CHECK(marks("{}", "lake").size() == deploy::file_marks({}).size());
}

TEST_CASE("the fleet's replay survives run.json, and a damaged one is rejected") {
  const auto result =
      mesh_of(2)
          .learn(environment::robots{.evaluation_steps = 150}, strategy::ppo{.work = {64}})
          .max_rounds(2)
          .virtual_time()
          .run();
  std::size_t steps = 0;
  for (const auto& trip : result.replay->after) steps += trip.path.size() - 1;
  CHECK(steps == 10 * optimizers::fleet_replay::steps);
  auto text = deploy::to_json(result);
  const auto figures = deploy::reinforcement_figures(deploy::from_json(text).value());
  CHECK(figures == deploy::reinforcement_figures(result));
  CHECK(figures.find("The fleet after training") != std::string::npos);
  text.replace(text.find("\"first_step\":0"), 14, "\"first_step\":100");
  CHECK(deploy::from_json(text).error().starts_with("reinforcement.replay"));
}

TEST_CASE("a decision transformer drives a single robot") {
  const auto result =
      mesh_of(2)
          .learn(environment::robots{.count = 1, .max_steps = 2},
                 strategy::decision_transformer{.target_return = 2, .replay_size = 64})
          .max_rounds(1)
          .virtual_time()
          .run();
  CHECK(result.metrics.at("episode_length") > 1);
  CHECK(result.accuracy == 0);  // the goal is 15 steps away
  CHECK(result.replay == nullptr);
}

TEST_CASE("a policy file of format 1 opens") {
  const saved_model stored(support::source_folder() /
                           "tests/conformance/gymnasium/policy-1.safetensors");
  CHECK(stored.warnings().empty());
  const auto actions = stored.predict({0, 0, 0.1F, 1, 0, 0, -0.1F, -1});
  CHECK(actions.answers == std::vector<float>{1, 0});  // the cart follows the falling pole
}

TEST_CASE("a cell of a table is averaged over the nodes that visited it") {
  for (const std::string layout :
       {"topology: {kind: star}", "topology: {kind: hierarchical, branching: 2}",
        "topology: {kind: mesh}", "topology: {kind: mesh}\nexchange: {shards: on}"}) {
    CAPTURE(layout);
    actors::run_settings settings;
    settings.virtual_time = true;
    const auto result = actors::run_in_process(
        actors::prepare(options_in(layout +
                                   "\nswarm: {nodes: 4}\nrounds: {max: 1}\nenvironment: {kind: "
                                   "grid}\nstrategy: {kind: q_learning, local_steps: 1}"))
            .run,
        settings);
    // Each node has taken one step, which costs 0.02, at a learning rate of 0.2.
    const auto cells = result.model.values();
    CHECK(std::ranges::count_if(cells, [](float value) { return value < 0; }) > 1);
    CHECK(std::ranges::all_of(
        cells, [](float value) { return value == 0 || std::abs(value + 0.004F) < 1e-7F; }));
  }
}
