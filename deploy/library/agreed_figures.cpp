#include "deploy/library/agreed_figures.hpp"

#include <cmath>
#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

namespace {

/// The weighted mean of equal numbers may differ from them by its rounding.
bool is_same_figure(double a, double b) {
  return std::isnan(a) ? std::isnan(b) : std::abs(a - b) <= 1e-12 * std::abs(a);
}

}  // namespace

void take_pooled_figures(run_result& result) {
  // A policy's final figures come from more episodes than the hosts pool.
  if (!result.swarm_model || result.reinforcement) return;
  const auto& pooled = *result.swarm_model;
  const bool has_figures = !std::isnan(pooled.loss) || !std::isnan(pooled.accuracy);
  if (pooled.examples == 0 || !has_figures ||
      (is_same_figure(result.loss, pooled.loss) &&
       is_same_figure(result.accuracy, pooled.accuracy)))
    return;
  if (!std::isnan(result.loss)) result.metrics["host_loss"] = result.loss;
  if (!std::isnan(result.accuracy)) result.metrics["host_accuracy"] = result.accuracy;
  result.loss = pooled.loss;
  result.accuracy = pooled.accuracy;
  result.examples = pooled.examples;
  result.model_scope += "; the final loss and accuracy are of all hosts, the rest of this one";
}

}  // namespace starling::deploy
