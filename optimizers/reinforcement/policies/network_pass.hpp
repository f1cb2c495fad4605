#pragma once

#include <span>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// A forward pass, and what its backward pass needs. It uses the calling thread's scratch memory as
/// a stack, so it must be a local variable. Parameters and inputs must outlive it.
class network_pass {
 public:
  network_pass(const layer& network, std::span<const float> parameters,
               std::span<const float> inputs, std::size_t examples)
      : network_(network),
        scope_(scratch()),
        width_(network.outputs().size()),
        step_{.examples = examples,
              .parameters = parameters.data(),
              .inputs = inputs.data(),
              .outputs = scratch().take(examples * width_),
              .kept = scratch().take(examples * network.kept()),
              .scratch = &scratch()} {
    network.forward(step_);
  }

  [[nodiscard]] std::span<float> outputs() const {
    return {step_.outputs, step_.examples * width_};
  }
  [[nodiscard]] std::span<float> outputs_of(std::size_t example) const {
    return outputs().subspan(example * width_, width_);
  }

  /// Adds to `gradient`. The caller has replaced each output by the loss's derivative by it.
  void backward(std::span<float> gradient) const {
    network_.backward(step_, {.output_deltas = step_.outputs, .gradient = gradient.data()});
  }

 private:
  static arena& scratch() {
    thread_local arena memory;
    return memory;
  }

  const layer& network_;
  arena::scope scope_;
  std::size_t width_;
  layer::step step_;
};

}  // namespace starling::optimizers
