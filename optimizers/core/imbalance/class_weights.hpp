#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {

/// Bounds the step that one example can cause, whatever counts a site reports.
inline constexpr float class_weight_max = 10'000;

/// Shape: classes; how many examples each has.
std::vector<std::uint64_t> count_by_class(const dataset& examples);

/// examples / (classes × examples of the class), as scikit-learn's "balanced", and at most
/// `class_weight_max`. A class without examples has 1 and is not counted among the classes.
std::vector<float> balanced_weights(std::span<const std::uint64_t> counts);

/// The same model with each example's training loss multiplied by the weight of its class. The
/// mean is still taken over the number of examples, and `evaluate` stays unweighted.
///
/// Cost:   none for `mlp` and `network`; for another model, a gradient for each different weight.
/// Errors: another model with batch statistics, which would be taken class by class.
messages::result<std::shared_ptr<const model>, std::string> with_class_weights(
    std::shared_ptr<const model> plain, std::vector<float> weights);

}  // namespace starling::optimizers
