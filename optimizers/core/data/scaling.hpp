#pragma once

#include <string>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/options.hpp"

// One size for all inputs, so that no unit of measurement decides what is learned.

namespace starling::optimizers {

/// What brings the inputs of `train` to one size, each by itself. One that never changes is moved
/// to 0 and not stretched; one that is 0 or 1 everywhere stays.
input_scaling find_scaling(const dataset& train, starling::dataset::scaling how);

/// The same offset and factor for each of `features` inputs: pixels are all alike.
input_scaling alike(std::size_t features, float offset, float factor);

/// 1 / width, and 1 where that is none or too small to divide by.
float factor_for(double width);

/// What brings real targets to one size; leaves classes alone.
target_scaling find_target_scaling(const dataset& train, starling::dataset::scaling how);

/// Scales the inputs; nothing where `how` is empty.
void apply(const input_scaling& how, dataset& data);
void apply(const target_scaling& how, dataset& data);

}  // namespace starling::optimizers
