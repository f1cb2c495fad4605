#include "optimizers/core/models/clipped_sum.hpp"

#include <vector>

#include "optimizers/core/layers/example_gradients.hpp"

namespace starling::optimizers {

void add_clipped_sum(const model& learned, std::span<const float> parameters, const batch& examples,
                     const clipping& how, std::span<float> sum) {
  if (examples.size() == 0 || learned.add_clipped(parameters, examples, how, sum)) return;
  add_clipped_sum_by_example(learned, parameters, examples, how, sum);
}

void add_clipped_sum_by_example(const model& learned, std::span<const float> parameters,
                                const batch& examples, const clipping& how, std::span<float> sum) {
  std::vector<float> gradient(sum.size());
  for (std::size_t i = 0; i < examples.size(); ++i) {
    learned.gradient(parameters, examples.slice(i, 1), gradient);
    add_clipped_gradient(gradient, how, sum);
  }
}

void add_clipped_gradient(std::span<const float> gradient, const clipping& how,
                          std::span<float> sum) {
  example_gradients one(1, {.norm = how.norm}, sum);
  if (how.trainable.empty()) one.record({gradient.data(), gradient.size(), 0, sum.data()});
  for (const parameter_range& range : how.trainable) {
    one.record({gradient.data() + range.offset, range.size, 0, sum.data() + range.offset});
  }
  one.add_to_sum();
}

}  // namespace starling::optimizers
