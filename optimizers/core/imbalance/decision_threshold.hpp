#pragma once

#include <cstddef>
#include <memory>
#include <span>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// The class that is predicted for one example. `probabilities`: one for each class, at least two.
std::size_t decide(std::span<const float> probabilities, const decision_threshold& threshold);

/// The same model, as a `predictor` whose predictions and accuracy follow the threshold. Training,
/// loss and probabilities are unchanged. `plain` must give probabilities.
std::shared_ptr<const model> with_threshold(std::shared_ptr<const model> plain,
                                            const decision_threshold& threshold);

}  // namespace starling::optimizers
