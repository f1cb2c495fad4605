#pragma once

#include <memory>

#include "actors/core/plan/prepared.hpp"

// Training on a GPU. All throw invalid_swarm for the key `strategy.device`.

namespace starling::actors {

/// Whether `strategy.device` names something other than the processor.
[[nodiscard]] bool wants_device(const swarm_options& options);

/// The device that the options name, unless `own` has it already; null for the processor.
[[nodiscard]] std::shared_ptr<optimizers::compute_device> device_for(const swarm_options& options,
                                                                     const plug_ins& own);

/// Loads `out.learned`, which the nodes train, on the device, compares one step from the initial
/// parameters with the processor's, and sets `plan::device`. Without a device it does nothing.
void plan_device(prepared& out, const plug_ins& own, const optimizers::data_split& data);

/// As `test_evaluator` for `out.learned`, on the run's device if it has one. With personal layers,
/// `trained` is the whole model, and otherwise the same.
[[nodiscard]] optimizers::evaluator evaluator_for(
    const prepared& out, const optimizers::model& trained,
    const std::shared_ptr<const optimizers::dataset>& test);

}  // namespace starling::actors
