#pragma once

#include <string>

#include "optimizers/core/models/model.hpp"

namespace starling::deploy {

/// A line for each layer: what it makes of an example, its parameters, and its multiplications and
/// additions for one example, forward; then their sums. Of a model of one's own, its blocks.
std::string summary_of(const optimizers::model& of);

}  // namespace starling::deploy
