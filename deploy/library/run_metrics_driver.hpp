#pragma once

#include <memory>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "actors/metrics/swarm_metrics_driver.hpp"
#include "deploy/library/run_wishes.hpp"

namespace starling::deploy {

/// The metrics of a run, on a port or in a collector; null where neither is wanted.
/// Throws: invalid_swarm.
std::shared_ptr<actors::swarm_metrics> open_metrics(const std::string& swarm,
                                                    const run_wishes& wishes);

/// Has `metrics`, which must outlive the run, count each round before its observers see it.
void count_rounds(actors::swarm_metrics& metrics, const actors::plan& run,
                  actors::run_settings& settings);

}  // namespace starling::deploy
