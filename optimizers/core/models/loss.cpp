#include "optimizers/core/models/loss.hpp"

#include <cmath>
#include <stdexcept>

#include "optimizers/core/kernels/softmax.hpp"

namespace starling::optimizers {

namespace {

loss_sums squared(std::span<float> outputs, std::span<const float> targets, float divisor) {
  loss_sums sums;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    outputs[i] -= targets[i];
    sums.loss += 0.5 * static_cast<double>(outputs[i]) * static_cast<double>(outputs[i]);
    outputs[i] /= divisor;
  }
  return sums;
}

/// One example; returns its loss. `largest`: of the outputs.
double cross_entropy(std::span<float> outputs, std::size_t label, float largest, float weight,
                     float divisor) {
  const float wanted = outputs[label] - largest;
  const float sum = kernels::exponentiate(outputs, largest);
  const float scale = 1 / sum;
  float probability = outputs[label];
  // As a plain product, a compiler could fuse it with the subtraction and change the last bit.
  kernels::rescale({&probability, 1}, scale, 1, 1);
  kernels::rescale(outputs, scale, weight, divisor);
  outputs[label] = (probability - 1) * weight / divisor;
  return std::log(static_cast<double>(sum)) - static_cast<double>(wanted);
}

loss_sums cross_entropies(std::span<float> outputs, std::span<const float> targets,
                          std::span<const float> class_weights, float divisor) {
  const std::size_t classes = outputs.size() / targets.size();
  loss_sums sums;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const std::span<float> row = outputs.subspan(i * classes, classes);
    // A data set never holds such a label; one that did would make us write outside the row.
    if (!(targets[i] >= 0 && targets[i] < static_cast<float>(classes))) {
      throw std::logic_error("label outside the classes");
    }
    const auto label = static_cast<std::size_t>(targets[i]);
    const std::size_t guess = kernels::index_of_largest(row);
    sums.correct += guess == label ? 1 : 0;
    const float weight = label < class_weights.size() ? class_weights[label] : 1;
    sums.loss +=
        cross_entropy(row, label, row[guess], weight, divisor) * static_cast<double>(weight);
  }
  return sums;
}

}  // namespace

loss_sums turn_into_deltas(loss_kind kind, std::span<float> outputs,
                           std::span<const float> targets) {
  return turn_into_deltas(kind, outputs, targets, {});
}

loss_sums turn_into_deltas(loss_kind kind, std::span<float> outputs, std::span<const float> targets,
                           std::span<const float> class_weights) {
  return turn_into_deltas(kind, outputs, targets, class_weights, 1);
}

loss_sums turn_into_deltas(loss_kind kind, std::span<float> outputs, std::span<const float> targets,
                           std::span<const float> class_weights, float divisor) {
  if (targets.empty()) return {};
  if (kind == loss_kind::squared) return squared(outputs, targets, divisor);
  return cross_entropies(outputs, targets, class_weights, divisor);
}

void turn_into_probabilities(std::span<float> outputs) {
  const float sum = kernels::exponentiate(outputs, outputs[kernels::index_of_largest(outputs)]);
  kernels::rescale(outputs, 1 / sum, 1, 1);
}

}  // namespace starling::optimizers
