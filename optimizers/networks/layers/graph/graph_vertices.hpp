#pragma once

#include <algorithm>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Drops the adjacency and keeps the features of every vertex. After `graph_attention 1` that is
/// one score per vertex, so a classifier whose classes are the vertices learns to rank them.
///
/// Shape: n × (n + features) in; n · features out, vertex after vertex.
class graph_vertices final : public builtin_layer {
 public:
  explicit graph_vertices(layer_shape inputs)
      : n_(inputs.height), features_(inputs.width - inputs.height) {}

  [[nodiscard]] std::string name() const override { return "graph_vertices"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, n_ * features_}; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override {
    for (std::size_t row = 0; row < s.examples * n_; ++row) {
      std::copy_n(s.inputs + row * (n_ + features_) + n_, features_, s.outputs + row * features_);
    }
  }
  void backward(const step& s, const step_back& d) const override {
    if (d.input_deltas == nullptr) return;
    for (std::size_t row = 0; row < s.examples * n_; ++row) {
      float* const features = std::fill_n(d.input_deltas + row * (n_ + features_), n_, 0.0F);
      std::copy_n(d.output_deltas + row * features_, features_, features);
    }
  }

 private:
  std::size_t n_;
  std::size_t features_;
};

}  // namespace starling::optimizers
