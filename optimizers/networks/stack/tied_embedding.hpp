#pragma once

#include <memory>

#include "optimizers/networks/layers/text/embedding.hpp"
#include "optimizers/networks/stack/chain.hpp"

namespace starling::optimizers {

/// Tokens become numbers, a chain works on them, and what it says at each place is held against the
/// same numbers: how much it resembles each token. So a large vocabulary is there once, not twice.
///
/// Parameters: the embedding's, then the chain's.
/// Paper: Press and Wolf, "Using the output embedding to improve language models", EACL 2017.
class tied_embedding final : public builtin_layer {
 public:
  /// `body`: made for the embedding's outputs; it keeps their shape.
  tied_embedding(const embedding::options& o, layer_shape inputs,
                 std::unique_ptr<const chain> body);

  [[nodiscard]] std::string name() const override { return "tied " + std::to_string(width_); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, length_, tokens_}; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] std::size_t kept() const override { return 2 * length_ * width_ + body_->kept(); }
  [[nodiscard]] bool keeps_numbers() const override { return body_->keeps_numbers(); }
  [[nodiscard]] double flops() const override;
  [[nodiscard]] bool feeds_sink() const override { return body_->feeds_sink(); }
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// What the embedding and the chain see of a step.
  [[nodiscard]] step of_words(const step& s) const;
  [[nodiscard]] step of_body(const step& s) const;

  embedding words_;
  std::unique_ptr<const chain> body_;
  std::size_t words_dimension_, length_, width_, tokens_;
};

}  // namespace starling::optimizers
