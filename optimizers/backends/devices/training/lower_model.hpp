#pragma once

#include "optimizers/backends/devices/training/plan/plan_builder.hpp"

namespace starling::optimizers::devices {

/// One step: a pass for each micro-batch, and the update. Each pass takes a node's next entry of
/// the table. It leaves the sums of its losses and of its right answers in `space::results`, or
/// the last layer's outputs if those are the purpose.
///
/// Throws: unsupported_layer.
[[nodiscard]] plan lower_model(const model_description& described, const plan_options& options);

}  // namespace starling::optimizers::devices
