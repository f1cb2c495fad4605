#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// A text becomes one vector of length 1: each word, each pair of words and each three bytes of a
/// word add 1 or -1 where their hash says. Nothing is learned, and members need no common
/// vocabulary.
///
/// Shape: bytes in, of which all in ASCII but letters and digits part words; `width` numbers out.
/// Paper: Weinberger et al., "Feature hashing for large scale multitask learning", ICML 2009.
class hashing_embedder final : public builtin_layer {
 public:
  hashing_embedder(std::size_t width, layer_shape inputs) : width_(width), length_(inputs.size()) {}

  [[nodiscard]] std::string name() const override { return "embed_text " + std::to_string(width_); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, width_}; }
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  /// It comes first: nobody needs its deltas.
  void backward(const step& /*s*/, const step_back& /*d*/) const override {}

 private:
  std::size_t width_;
  std::size_t length_;
};

}  // namespace starling::optimizers
