#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/layers/clipping.hpp"
#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Collects each example's gradient during one backward pass, then adds their clipped sum.
///
/// A dense layer's gradients are never formed: with inputs a and deltas e an example's squared norm
/// is (‖a‖² + 1) ‖e‖², and the clipped sum is the usual product with scaled deltas. Every `target`
/// points into the sum, at the parameters concerned.
///
/// Memory: belongs to the calling thread and is reused.
/// Paper:  Bu et al., "Differentially Private Optimization on Large Model at Small Cost", ICML
/// 2023.
class example_gradients {
 public:
  example_gradients(std::size_t examples, const clipping& how, std::span<float> sum);

  /// Returns `size` numbers of unspecified value, which live as long as this object.
  [[nodiscard]] float* allocate(std::size_t size);
  /// Returns a copy that lives as long as this object.
  [[nodiscard]] float* copy(const float* values, std::size_t size);

  /// Records a dense layer, whose bias follows its weight. `inputs` must outlive `add_to_sum`.
  void record_dense(const dense_shape& shape, const float* deltas, const float* inputs,
                    float* target);

  /// The gradients of one block, or of a part of one, for all examples.
  struct block {
    const float* first = nullptr;  ///< The first example's; they must outlive `add_to_sum`.
    std::size_t size = 0;
    std::size_t stride = 0;  ///< From one example's to the next.
    float* target = nullptr;
    /// Not 0: each gradient is a matrix with that many rows, and `target` has its transpose.
    std::size_t transposed_rows = 0;
  };
  void record(const block& gradients);

  /// Runs the backward pass of a layer once for each example, and records its gradients. The
  /// layer's `kept` must hold one example after the other; `inputs` counts the numbers of one.
  void record_each(const layer& what, std::size_t inputs, const layer::step& s,
                   const layer::step_back& d);

  /// Adds all examples, each scaled to at most the clipping norm. An example with a non-finite
  /// gradient adds nothing. Call it once.
  void add_to_sum();

 private:
  struct dense_record {
    dense_shape shape;
    float* deltas = nullptr;
    const float* inputs = nullptr;
    float* weight = nullptr;  ///< Null: not trainable.
    float* bias = nullptr;    ///< Null: not trainable.
  };
  [[nodiscard]] bool is_trainable(const float* target) const;
  void add(const dense_record& one, std::span<const float> factors);
  void add(const block& one, std::span<const float> factors);

  clipping how_;
  std::span<float> sum_;
  arena& memory_;
  arena::scope lifetime_;
  std::vector<double> squared_norms_;  ///< Shape: examples. No float's square overflows a double.
  std::vector<dense_record> dense_;
  std::vector<block> blocks_;
};

}  // namespace starling::optimizers
