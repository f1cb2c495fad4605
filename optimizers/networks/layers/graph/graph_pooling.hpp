#pragma once

#include <algorithm>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// The mean of each feature over the vertices that have an edge, if only to themselves: rows of
/// zeros fill smaller graphs up.
///
/// Shape: n × (n + features) in, `features` out.
class graph_pooling final : public builtin_layer {
 public:
  explicit graph_pooling(layer_shape inputs) : n_(inputs.height), row_(inputs.width) {}

  [[nodiscard]] std::string name() const override { return "graph_pool"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, row_ - n_}; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override {
    std::fill_n(s.outputs, s.examples * (row_ - n_), 0.0F);
    each_feature(s, [&](std::size_t in, std::size_t out, float share) {
      s.outputs[out] += share * s.inputs[in];
    });
  }
  void backward(const step& s, const step_back& d) const override {
    if (d.input_deltas == nullptr) return;
    std::fill_n(d.input_deltas, s.examples * n_ * row_, 0.0F);
    each_feature(s, [&](std::size_t in, std::size_t out, float share) {
      d.input_deltas[in] = share * d.output_deltas[out];
    });
  }

 private:
  void each_feature(const step& s, const auto& take) const {
    const std::size_t features = row_ - n_;
    std::vector<std::size_t> rows;
    for (std::size_t e = 0; e < s.examples; ++e) {
      rows.clear();
      for (std::size_t at = e * n_ * row_; at < (e + 1) * n_ * row_; at += row_) {
        if (*std::max_element(s.inputs + at, s.inputs + at + n_) > 0) rows.push_back(at);
      }
      for (const std::size_t at : rows) {
        const float share = 1 / static_cast<float>(rows.size());
        for (std::size_t k = 0; k < features; ++k) take(at + n_ + k, e * features + k, share);
      }
    }
  }

  std::size_t n_, row_;
};

}  // namespace starling::optimizers
