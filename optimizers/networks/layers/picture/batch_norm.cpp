#include "optimizers/networks/layers/picture/batch_norm.hpp"

#include <algorithm>
#include <cmath>

namespace starling::optimizers {

namespace {

constexpr float variance_least = 1e-5F;  // as in group_norm

}  // namespace

std::vector<parameter_block> batch_norm::layout() const {
  const std::size_t n = shape_.channels;
  return {{"scale", 0, {n}},
          {"shift", n, {n}},
          {"mean", 2 * n, {n}, true},
          {"variance", 3 * n, {n}, true}};
}

void batch_norm::initialise(std::span<float> parameters,
                            messages::random_source& /*random*/) const {
  const std::size_t n = shape_.channels;
  for (std::size_t i = 0; i < 4; ++i) {
    std::ranges::fill(parameters.subspan(i * n, n), i % 3 == 0 ? 1.0F : 0.0F);
  }
}

void batch_norm::forward(const step& s) const {
  const std::size_t n = shape_.channels;
  if (s.seed != 0) {
    step all = s;
    all.examples = 1;
    return over(s.examples).forward(all);
  }
  const arena::scope until_return(*s.scratch);
  float* const slope = s.scratch->take(n);
  float* const start = s.scratch->take(n);
  for (std::size_t c = 0; c < n; ++c) {
    // A variance that others have told may be anything.
    const float variance = std::max(0.0F, s.parameters[3 * n + c]);
    slope[c] = s.parameters[c] / std::sqrt(variance + variance_least);
    start[c] = s.parameters[n + c] - s.parameters[2 * n + c] * slope[c];
  }
  for (std::size_t i = 0; i < s.examples * shape_.size(); i += n) {
    for (std::size_t c = 0; c < n; ++c) s.outputs[i + c] = s.inputs[i + c] * slope[c] + start[c];
  }
}

void batch_norm::backward(const step& s, const step_back& d) const {
  const std::size_t n = shape_.channels;
  step all = s;
  all.examples = 1;
  over(s.examples).backward(all, d);
  for (std::size_t c = 0; c < n; ++c) {
    const float factor = s.kept[n + c];
    d.gradient[2 * n + c] += s.parameters[2 * n + c] - s.kept[c];
    d.gradient[3 * n + c] += s.parameters[3 * n + c] - (1 / (factor * factor) - variance_least);
  }
}

}  // namespace starling::optimizers
