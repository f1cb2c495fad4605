#include "optimizers/networks/layers/relu.hpp"

#include "messages/instruction_sets.hpp"

namespace starling::optimizers {

namespace {

STARLING_EACH_SET void keep_positive(const float* x, std::size_t size, float* y) {
  for (std::size_t i = 0; i < size; ++i) y[i] = x[i] > 0 ? x[i] : 0;
}

STARLING_EACH_SET void keep_where_positive(const float* y, const float* deltas, std::size_t size,
                                           float* to) {
  for (std::size_t i = 0; i < size; ++i) {
    const float delta = deltas[i];  // read in any case: a branch would vectorise no loop
    to[i] = y[i] > 0 ? delta : 0;
  }
}

}  // namespace

void relu::forward(const step& s) const {
  keep_positive(s.inputs, s.examples * shape_.size(), s.outputs);
}

void relu::backward(const step& s, const step_back& d) const {
  if (d.input_deltas == nullptr) return;
  keep_where_positive(s.outputs, d.output_deltas, s.examples * shape_.size(), d.input_deltas);
}

}  // namespace starling::optimizers
