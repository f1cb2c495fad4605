#pragma once

#include "optimizers/core/layers/layer.hpp"

namespace starling::optimizers {

class tanh_layer final : public builtin_layer {
 public:
  explicit tanh_layer(layer_shape inputs) : shape_(inputs) {}

  [[nodiscard]] std::string name() const override { return "tanh"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return shape_; }
  [[nodiscard]] bool in_place() const override { return true; }
  [[nodiscard]] bool wants_outputs() const override { return true; }
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  layer_shape shape_;
};

/// The action values of a one-hot state, summed over one or more tables. It must be the first
/// layer.
///
/// Parameters: tables × states × actions, all 0 at the start.
class action_table final : public builtin_layer {
 public:
  struct sizes {
    std::size_t tables = 1;
    std::size_t states = 0;
    std::size_t actions = 0;
  };
  explicit action_table(const sizes& extent) : extent_(extent) {}

  [[nodiscard]] std::string name() const override { return "action table"; }
  [[nodiscard]] layer_description describe() const override;
  [[nodiscard]] layer_shape outputs() const override { return {1, 1, extent_.actions}; }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  void forward(const step& s) const override;
  void backward(const step& s, const step_back& d) const override;

 private:
  /// Calls `visit(input, parameter index, output index)` for every term that is not zero.
  template <class Visit>
  void for_each_term(const step& s, Visit visit) const;

  sizes extent_;
};

}  // namespace starling::optimizers
