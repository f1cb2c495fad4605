#pragma once

#include <span>
#include <vector>

#include "optimizers/core/gradient/adam.hpp"

namespace starling::optimizers {

/// Adam on gradients of limited length. Its moments never leave the node.
class clipped_adam {
 public:
  struct options {
    float learning_rate = 0;
    float norm_max = 0;  ///< 0: any.
  };
  clipped_adam(const options& how, std::size_t dimension);

  /// Zeros after each step; a backward pass adds to it.
  std::span<float> gradient() { return gradient_; }
  void step(std::span<float> parameters);
  void exchange(state& s) { rule_.exchange(s, gradient_.size()); }

 private:
  adam rule_;
  float norm_max_;
  std::vector<float> gradient_;
};

}  // namespace starling::optimizers
