#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

#include <cmath>
#include <limits>
#include <numeric>

#include "optimizers/reinforcement/episode_runner.hpp"
#include "optimizers/reinforcement/policies/trajectory.hpp"

namespace starling::optimizers {

namespace {

/// `history` is the episode so far; only a transformer reads and extends it.
step_result greedy_step(const policy& acting, std::span<const float> parameters,
                        episode_runner& runner, trajectory& history) {
  const policy_shape& shape = acting.shape();
  if (shape.spaces.continuous()) {
    const auto means = shape.to_actions(acting.scores(parameters, runner.observation()));
    return runner.step({.values = means});
  }
  if (shape.kind != policy_kind::transformer) {
    const std::size_t action = runner.best_allowed(acting.scores(parameters, runner.observation()));
    return runner.step({action}, acting.best_actions(parameters, runner.observe_others()));
  }
  history.add_observation(runner.observation());
  std::vector<float> inputs;
  append_context(shape, history, history.size(), shape.spaces.target_return.value(), inputs);
  const std::size_t action = best_action(acting.scores(parameters, inputs));
  auto result = runner.step({action});
  history.add_action(action, result.reward);
  return result;
}

}  // namespace

evaluation policy_score::as_evaluation() const {
  return {0 - mean_return, success_rate.value_or(std::numeric_limits<double>::quiet_NaN())};
}

std::map<std::string, double> policy_score::as_metrics() const {
  std::map<std::string, double> metrics{{"return", mean_return},
                                        {"episode_length", episode_length}};
  if (collision_rate) metrics["collision_rate"] = *collision_rate;
  if (arrivals) metrics["arrivals"] = *arrivals;
  return metrics;
}

policy_score evaluate_policy(const policy& acting, std::span<const float> parameters,
                             const environment_factory& make, const episode_draw& draw) {
  auto spaces = acting.shape().spaces;
  if (draw.max_steps > 0) spaces.max_steps = draw.max_steps;
  episode_runner runner(make, std::move(spaces), draw.seed);
  double earned = 0;
  std::vector<double> returns;
  double successes = 0;
  bool defines_success = false;
  for (std::size_t episode = 0; episode < draw.episodes; ++episode) {
    trajectory history;
    step_result last;
    returns.push_back(0);
    while (!last.ended()) {
      last = greedy_step(acting, parameters, runner, history);
      earned += last.reward;
      returns.back() += last.reward;
    }
    if (last.success.has_value()) defines_success = true;
    if (last.success.value_or(false)) ++successes;
  }
  const auto episodes = static_cast<double>(draw.episodes);
  policy_score score{earned / episodes, static_cast<double>(runner.total_steps()) / episodes};
  if (defines_success) score.success_rate = successes / episodes;
  score.standard_error = standard_error_of(returns);
  return score;
}

std::optional<double> standard_error_of(std::span<const double> returns) {
  if (returns.size() < 2) return std::nullopt;
  const auto count = static_cast<double>(returns.size());
  const double mean = std::accumulate(returns.begin(), returns.end(), 0.0) / count;
  double squares = 0;
  for (const double one : returns) squares += (one - mean) * (one - mean);
  return std::sqrt(squares / (count - 1) / count);
}

}  // namespace starling::optimizers
