#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each token, a whole number, becomes numbers that are learned, and so does its place in the text.
///
/// Parameters: tokens × width, then places × width.
class embedding final : public builtin_layer {
 public:
  struct options {
    std::size_t width = 0;
    std::size_t tokens = 0;
    std::size_t places = 0;  ///< As many as the longest text that it will see; 0: as `inputs`.
    double deviation = 0.1;  ///< Of all numbers at the start, which are normal.
  };
  /// `inputs`: one pixel high, a token in each; no longer than there are places.
  embedding(const options& o, layer_shape inputs)
      : o_(o), length_(inputs.width), places_(o.places == 0 ? inputs.width : o.places) {}

  [[nodiscard]] std::string name() const override { return "embed " + std::to_string(o_.width); }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, length_, o_.width}; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  /// What is no token counts as the last one.
  void forward(const step& s) const override;
  /// There is no derivative by a token: `input_deltas` become 0.
  void backward(const step& s, const step_back& d) const override;

 private:
  [[nodiscard]] std::size_t row_of(float token) const;

  options o_;
  std::size_t length_;  ///< Of the texts that it sees.
  std::size_t places_;
};

}  // namespace starling::optimizers
