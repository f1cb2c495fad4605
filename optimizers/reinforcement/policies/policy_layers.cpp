#include "optimizers/reinforcement/policies/policy_layers.hpp"

#include <algorithm>

#include "optimizers/core/layers/layer_description.hpp"
#include "optimizers/networks/kernels/curves.hpp"

namespace starling::optimizers {

layer_description tanh_layer::describe() const {
  return {layer_kind::tanh{shape_}};
}

layer_description action_table::describe() const {
  return {layer_kind::action_table{
      .tables = extent_.tables, .states = extent_.states, .actions = extent_.actions}};
}

void tanh_layer::forward(const step& s) const {
  kernels::tanh_forward(s.inputs, s.examples * shape_.size(), s.outputs);
}

void tanh_layer::backward(const step& s, const step_back& d) const {
  if (d.input_deltas == nullptr) return;
  kernels::tanh_backward(s.outputs, d.output_deltas, s.examples * shape_.size(), d.input_deltas);
}

std::vector<parameter_block> action_table::layout() const {
  return {{"values", 0, {extent_.tables, extent_.states, extent_.actions}}};
}

void action_table::initialise(std::span<float> parameters,
                              messages::random_source& /*random*/) const {
  std::ranges::fill(parameters, 0.0F);
}

template <class Visit>
void action_table::for_each_term(const step& s, Visit visit) const {
  const auto [tables, states, actions] = extent_;
  for (std::size_t i = 0; i < s.examples * states; ++i) {
    if (s.inputs[i] == 0) continue;
    for (std::size_t table = 0; table < tables; ++table) {
      const std::size_t row = (table * states + i % states) * actions;
      for (std::size_t a = 0; a < actions; ++a)
        visit(s.inputs[i], row + a, i / states * actions + a);
    }
  }
}

void action_table::forward(const step& s) const {
  std::fill_n(s.outputs, s.examples * extent_.actions, 0.0F);
  for_each_term(s, [&s](float input, std::size_t parameter, std::size_t output) {
    s.outputs[output] += input * s.parameters[parameter];
  });
}

void action_table::backward(const step& s, const step_back& d) const {
  for_each_term(s, [&d](float input, std::size_t parameter, std::size_t output) {
    d.gradient[parameter] += input * d.output_deltas[output];
  });
}

}  // namespace starling::optimizers
