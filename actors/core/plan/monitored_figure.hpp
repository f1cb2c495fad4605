#pragma once

#include <limits>
#include <string>

#include "actors/core/plan/metric_pooling.hpp"
#include "actors/core/plan/swarm_options.hpp"

namespace starling::actors {

/// Whether hosts pool the figure of `rounds.monitor` in place of the accuracy.
inline bool monitors_own_metric(const round_options& rounds) {
  return rounds.monitor != "loss" && rounds.monitor != "accuracy";
}

/// The figure of `rounds.monitor` in a round's report or an `evaluated_round`; NaN without it.
double monitored_figure(const round_options& rounds, const auto& figures) {
  if (rounds.monitor == "loss") return figures.loss;
  for (const auto& name : {"pooled_" + name_of_mean(rounds.monitor), "pooled_" + rounds.monitor,
                           rounds.monitor, name_of_mean(rounds.monitor)}) {
    if (const auto found = figures.metrics.find(name); found != figures.metrics.end())
      return found->second;
  }
  return monitors_own_metric(rounds) ? std::numeric_limits<double>::quiet_NaN() : figures.accuracy;
}

/// The same, with the sign that makes lower values better.
double monitored_cost(const round_options& rounds, const auto& figures) {
  const bool maximises = rounds.monitor_mode == monitor_mode::automatic
                             ? rounds.monitor == "accuracy"
                             : rounds.monitor_mode == monitor_mode::max;
  return (maximises ? -1 : 1) * monitored_figure(rounds, figures);
}

}  // namespace starling::actors
