#include "optimizers/networks/layers/text/low_rank.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/core/kernels/row_products.hpp"

namespace starling::optimizers {

std::vector<parameter_block> low_rank::layout() const {
  auto all = wide_.layout();
  all.push_back({"lora_a", first(), {inputs_.channels, rank_}});
  all.push_back({"lora_b", second(), {rank_, units_}});
  return all;
}

double low_rank::flops() const {
  return wide_.flops() + 2.0 * static_cast<double>(inputs_.pixels() * rank_) *
                             static_cast<double>(inputs_.channels + units_);
}

void low_rank::initialise(std::span<float> parameters, messages::random_source& random) const {
  wide_.initialise(parameters.first(first()), random);
  const double deviation = std::sqrt(1 / static_cast<double>(inputs_.channels));
  for (float& a : parameters.subspan(first(), second() - first())) {
    a = static_cast<float>(deviation * random.normal());
  }
  std::ranges::fill(parameters.subspan(second()), 0.0F);
}

const float* low_rank::narrowed(const step& s) const {
  const std::size_t places = s.examples * inputs_.pixels(), c = inputs_.channels;
  float* const out = s.scratch->take(places * rank_);
  kernels::multiply_matrix({s.inputs, places, c, c}, s.parameters + first(), rank_, nullptr, out);
  return out;
}

void low_rank::forward(const step& s) const {
  wide_.forward(s);
  const arena::scope until_return(*s.scratch);
  const std::size_t places = s.examples * inputs_.pixels();
  float* const beside = s.scratch->take(places * units_);
  kernels::multiply_matrix({narrowed(s), places, rank_, rank_}, s.parameters + second(), units_,
                           nullptr, beside);
  kernels::add_rows(beside, 1, places * units_, s.outputs);
}

void low_rank::backward(const step& s, const step_back& d) const {
  wide_.backward(s, d);
  const arena::scope until_return(*s.scratch);
  const std::size_t places = s.examples * inputs_.pixels(), c = inputs_.channels;
  kernels::add_matrix_gradient({narrowed(s), places, rank_, rank_}, d.output_deltas, units_,
                               d.gradient + second());
  float* const turned = s.scratch->take(rank_ * std::max(units_, c));
  float* const deltas = s.scratch->take(places * rank_);
  kernels::transpose({s.parameters + second(), rank_, units_, units_}, turned);
  kernels::multiply_matrix({d.output_deltas, places, units_, units_}, turned, rank_, nullptr,
                           deltas);
  kernels::add_matrix_gradient({s.inputs, places, c, c}, deltas, rank_, d.gradient + first());
  if (d.input_deltas == nullptr) return;
  float* const beside = s.scratch->take(places * c);
  kernels::transpose({s.parameters + first(), c, rank_, rank_}, turned);
  kernels::multiply_matrix({deltas, places, rank_, rank_}, turned, c, nullptr, beside);
  kernels::add_rows(beside, 1, places * c, d.input_deltas);
}

}  // namespace starling::optimizers
