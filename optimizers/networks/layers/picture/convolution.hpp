#pragma once

#include <optional>

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

/// Each output pixel is a product of the pixels around its place with the same weights.
///
/// Parameters: the weight, kernel × kernel × input channels of a group × filters, then the bias.
class convolution final : public builtin_layer {
 public:
  struct options {
    std::size_t filters = 1;
    std::size_t kernel = 3;  ///< Pixels in each direction.
    std::size_t stride = 1;
    /// Zeros on each side, fewer than `kernel`. None: kernel / 2, so that without a stride the
    /// outputs of an odd kernel are as high and as wide as the inputs.
    std::optional<std::size_t> padding{};
    /// Each filter sees the channels of its own group alone; they divide channels and filters.
    std::size_t groups = 1;

    [[nodiscard]] std::size_t margin() const { return padding.value_or(kernel / 2); }
  };
  convolution(options o, layer_shape inputs);

  [[nodiscard]] std::string name() const override;
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override;
  [[nodiscard]] const options& details() const { return options_; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  [[nodiscard]] double flops() const override;
  /// Weights: normal with deviation sqrt(2 / inputs of a pixel) (He et al. 2015). Biases: 0.
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  [[nodiscard]] bool records_examples() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  [[nodiscard]] std::size_t weights() const {
    return options_.kernel * options_.kernel * inputs_.channels / options_.groups *
           options_.filters;
  }
  /// What one group is by itself.
  [[nodiscard]] convolution group() const;
  /// Copies what group `g` sees of a step into its scratch.
  [[nodiscard]] step step_of_group(std::size_t g, const step& s) const;
  void forward_in_groups(const step& s) const;
  void backward_in_groups(const step& s, const step_back& d) const;
  void record_examples(const step& s, const step_back& d) const;
  void find_inputs(const step& s, const step_back& d) const;

  options options_;
  layer_shape inputs_;
};

}  // namespace starling::optimizers
