#pragma once

#include <memory>
#include <vector>

#include "optimizers/networks/network.hpp"

namespace starling::optimizers {

/// Consecutive layers of a network, which must outlive this.
class layer_run {
 public:
  explicit layer_run(std::size_t offset) : offset_(offset) {}
  void add(const layer& next);

  /// Of its first parameter in the whole network.
  [[nodiscard]] std::size_t offset() const { return offset_; }
  [[nodiscard]] std::size_t dimension() const { return dimension_; }
  /// Numbers per example that `forward` writes.
  [[nodiscard]] std::size_t kept() const { return kept_; }
  [[nodiscard]] double flops() const;
  void initialise(std::span<float> parameters, messages::random_source& random) const;

  /// Ignores `s.outputs`, and returns where in `s.kept` they are. It needs at least one layer.
  [[nodiscard]] float* forward(const layer::step& s) const;
  void backward(const layer::step& s, const layer::step_back& d) const;

 private:
  struct placed {
    const layer* what;
    std::size_t parameters, outputs, kept;
  };
  [[nodiscard]] layer::step step_of(std::size_t i, const layer::step& s) const;

  std::vector<placed> layers_;
  std::size_t offset_;
  std::size_t dimension_ = 0;
  std::size_t kept_ = 0;
};

/// A language model, taken apart where it can be cut. A block begins with a residual branch that
/// has attention.
struct decoder_blocks {
  /// Throws: invalid_argument, with the reason why the model cannot be cut.
  explicit decoder_blocks(const std::shared_ptr<const model>& learned);

  std::shared_ptr<const network> whole;
  layer_run embedding{0};
  std::vector<layer_run> blocks;
  layer_run output{0};   ///< The layers after the last block.
  bool is_tied = false;  ///< The embedding then turns their outputs into logits.
  std::size_t length = 0, width = 0, vocabulary = 0;
};

}  // namespace starling::optimizers
