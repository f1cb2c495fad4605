#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each vertex i becomes Σ_j softmax_j(LeakyReLU(a·Wx_i + b·Wx_j)) Wx_j + bias, over itself and the
/// j whose entry in its row of the adjacency is above 0; the heads' results stand side by side.
///
/// Shape:      n × (n + features) in, n × (n + units) out; the adjacency is handed on.
/// Parameters: W, features × units; then a, b and the bias, `units` each.
/// Cost:       O(n² heads + edges · units + n · features · units).
/// Paper:      Veličković et al., "Graph Attention Networks", ICLR 2018.
class graph_attention final : public builtin_layer {
 public:
  struct options {
    std::size_t units = 1;
    std::size_t heads = 1;  ///< They divide `units`.
  };
  graph_attention(options o, layer_shape inputs)
      : o_(o), n_(inputs.height), features_(inputs.width - inputs.height) {}

  [[nodiscard]] std::string name() const override;
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {n_, n_ + o_.units, 1}; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  /// Wx of each vertex.
  [[nodiscard]] std::size_t kept() const override { return n_ * o_.units; }
  [[nodiscard]] double flops() const override {
    return 2 * static_cast<double>(n_ * o_.units) * static_cast<double>(features_ + n_);
  }
  /// Normal with deviation sqrt(2 / (features + units)) (Glorot, Bengio 2010). Bias: 0.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  class head;

  options o_;
  std::size_t n_;
  std::size_t features_;
};

}  // namespace starling::optimizers
