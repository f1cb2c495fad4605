#include "deploy/experiments/bench/reinforcement/bench_reinforcement.hpp"

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <utility>

#include "actors/workloads/reinforcement/policy_task.hpp"
#include "deploy/config/key.hpp"
#include "deploy/config/presets.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/experiments/bench/peers/peer_libraries.hpp"
#include "deploy/library/training.hpp"
#include "optimizers/reinforcement/evaluation/fleet_evaluation.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

namespace starling::deploy {

namespace {

measurement reinforcement_row(const char* group, const std::string& what, const char* unit) {
  return {
      "reinforcement", {{"group", json_text(group)}, {"what", json_text(what)}}, unit, {}, "", 0};
}

run_result run_with_seed(swarm_options options, std::uint64_t seed) {
  options.seed = seed;
  options.evaluation.every = 0;
  return succeeded(training(std::move(options), {}, {}).virtual_time().run());
}

swarm_options ppo_on_cart_pole(std::uint64_t rounds) {
  swarm_options options;
  options.nodes = 1;
  options.topology = topology::mesh{};
  options.rounds.max = rounds;
  options.environment = environment::cart_pole{};
  options.strategy = strategy::ppo{};
  options.evaluation.samples = 1;
  return options;
}

measurement ppo_speed(std::size_t seeds, peer_libraries& peer) {
  constexpr std::uint64_t rounds = 10;
  auto row = reinforcement_row("speed", "PPO on CartPole, with training", "steps/s");
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const auto begun = std::chrono::steady_clock::now();
    const auto steps = run_with_seed(ppo_on_cart_pole(rounds), seed).samples;
    row.values.push_back(static_cast<double>(steps) / seconds_since(begun));
    peer.compare(row, {"speed", std::to_string(steps)});
  }
  return row;
}

measurement ppo_steps_to_solve(std::size_t seeds, peer_libraries& peer) {
  constexpr std::uint64_t rounds = 50;
  constexpr double solved = 475;
  const std::size_t round_steps = strategy::ppo{}.work.local_steps;
  auto row = reinforcement_row("solve", "until 20 training episodes average 475", "steps");
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const auto history = run_with_seed(ppo_on_cart_pole(rounds), seed).per_round;
    const auto first = std::ranges::find_if(
        history, [](const round_report& r) { return -r.train_loss >= solved; });
    row.values.push_back(first == history.end() ? std::numeric_limits<double>::infinity()
                                                : static_cast<double>(first->round * round_steps));
    peer.compare(row, {"solve", std::to_string(rounds * round_steps)});
  }
  return row;
}

std::map<std::string, double> fleet_with_one_policy(const swarm_options& options,
                                                    std::uint64_t seed) {
  return run_with_seed(options, seed).metrics;
}

/// Each robot follows the policy of a run of its own.
std::map<std::string, double> fleet_with_own_policies(const swarm_options& options,
                                                      std::uint64_t seed) {
  const auto& fleet = std::get<environment::robots>(options.environment);
  const auto acting = actors::policy_task_of(options, {}).learned;
  std::vector<messages::tensor> own(fleet.count);
  for (std::size_t i = 0; i < own.size(); ++i) {
    own[i] = run_with_seed(options, messages::substream(seed, "robot", i)).model;
  }
  const auto choose = [&](std::span<const float> seen) {
    const std::size_t width = acting->features();
    std::vector<std::uint32_t> actions(own.size());
    for (std::size_t i = 0; i < own.size(); ++i) {
      actions[i] = acting->best_actions(own[i].values(), seen.subspan(i * width, width)).front();
    }
    return actions;
  };
  return optimizers::evaluate_fleet(choose, fleet, seed).as_metrics();
}

template <class Train>
bench_step fleet_step(const char* what, const swarm_options& options, Train train,
                      std::size_t seeds, bench_sink& out) {
  const auto measure = [=, &out] {
    auto collisions = reinforcement_row("fleet", what, "% of trips collide");
    auto arrivals = reinforcement_row("fleet", what, "arrivals");
    auto returns = reinforcement_row("fleet", what, "mean return");
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      const auto metrics = train(options, seed);
      collisions.values.push_back(100 * metrics.at("collision_rate"));
      arrivals.values.push_back(metrics.at("arrivals"));
      returns.values.push_back(metrics.at("return"));
    }
    out.add_all({collisions, arrivals, returns});
  };
  return {std::string("fleet, ") + what, measure};
}

void add_fleet_steps(std::size_t seeds, bench_sink& out, std::vector<bench_step>& steps) {
  const auto measure_fleet = [&](const char* what, const swarm_options& options, auto train) {
    steps.push_back(fleet_step(what, options, train, seeds, out));
  };
  const auto file = read_swarm_text(find_preset("robots/fleet").value().text, "fleet.yaml", "");
  if (!file) throw std::logic_error("the fleet's preset cannot be read");
  auto options = file->options;
  options.nodes = 1;
  measure_fleet("each alone", options, fleet_with_own_policies);
  measure_fleet("one alone, copied to all", options, fleet_with_one_policy);
  options = file->options;
  measure_fleet("together", options, fleet_with_one_policy);
  options.adversaries = {3, attack::sign_flip{.scale = 4}};
  measure_fleet("three Byzantine, mean", options, fleet_with_one_policy);
  options.aggregation.rule = rule::multi_krum{.byzantine_max = 3};
  measure_fleet("three Byzantine, multi_krum", options, fleet_with_one_policy);
}

std::string name_of_learner(const strategy::reinforcement& learner) {
  swarm_options options;
  std::visit([&options](const auto& how) { options.strategy = how; }, learner);
  return find_key("strategy.kind")->write(options).value();
}

measurement grid_success(std::size_t seeds, const strategy::reinforcement& learner) {
  constexpr std::size_t steps_per_node = 10'240;
  swarm_options options;
  options.nodes = 4;
  options.topology = topology::mesh{};
  options.environment = environment::grid{};
  std::visit(
      [&options](const auto& how) {
        options.strategy = how;
        options.rounds.max = steps_per_node / how.work.local_steps;
      },
      learner);
  const auto task = actors::policy_task_of(options, {});
  auto row =
      reinforcement_row("grid", name_of_learner(learner), "% of episodes arrive within 16 steps");
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const auto trained = run_with_seed(options, seed).model;
    const auto score =
        optimizers::evaluate_policy(*task.learned, trained.values(), task.make_environment,
                                    {.episodes = 1000, .seed = seed, .max_steps = 16});
    row.values.push_back(100 * score.success_rate.value());
  }
  return row;
}

}  // namespace

void bench_reinforcement(const reinforcement_case& c, bench_sink& out) {
  const auto chosen = [&c](const char* group) {
    return c.groups.empty() || std::ranges::find(c.groups, group) != c.groups.end();
  };
  peer_libraries peer(c.beside);
  std::vector<bench_step> steps;
  if (chosen("speed")) steps.push_back({"speed", [&] { out.add(ppo_speed(c.seeds, peer)); }});
  if (chosen("solve"))
    steps.push_back({"solve", [&] { out.add(ppo_steps_to_solve(c.seeds, peer)); }});
  if (chosen("fleet")) add_fleet_steps(c.seeds, out, steps);
  for (std::size_t i = 0; chosen("grid") && i < std::variant_size_v<strategy::reinforcement>; ++i) {
    const auto learner = alternative_at<strategy::reinforcement>(i);
    steps.push_back({"grid, " + name_of_learner(learner),
                     [&, learner] { out.add(grid_success(c.seeds, learner)); }});
  }
  out.run(steps);
}

}  // namespace starling::deploy
