#include <utility>

#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// Weights, and after them a bias, applied at each of an example's places.
struct affine_shape {
  std::size_t places = 1;
  std::size_t inputs = 0;
  std::size_t units = 0;
  bool is_by_unit = false;  ///< The weights are units × inputs, and not inputs × units.
  bool has_bias = true;
};

product weight_gradient(const affine_shape& s, const flow& inputs, const flow& deltas) {
  product p{.rows = s.inputs,
            .columns = s.units,
            .depth = s.places,
            .grows = product::extent::depth,
            .a = strided(inputs.at, 1, s.inputs),
            .b = strided(deltas.at, 1, s.units),
            .summed = product::factor::b};
  if (s.is_by_unit) {
    std::swap(p.rows, p.columns);
    std::swap(p.a, p.b);
    p.summed = product::factor::a;
  }
  return p;
}

lowered_layer lower_affine(plan_builder& b, const affine_shape& s, const flow& inputs,
                           std::size_t weights) {
  const auto bias = s.has_bias ? std::optional(weights + (s.inputs * s.units)) : std::nullopt;
  const std::size_t unit_stride = s.is_by_unit ? s.inputs : 1;
  const std::size_t input_stride = s.is_by_unit ? 1 : s.units;
  const product forward{.rows = s.places,
                        .columns = s.units,
                        .depth = s.inputs,
                        .a = strided(inputs.at, s.inputs, 1),
                        .b = strided(b.parameter(weights), unit_stride, input_stride),
                        .bias = bias.transform([&](std::size_t at) { return b.parameter(at); })};
  const auto backward = [=, &b](const flow& deltas) {
    const product back{.rows = s.places,
                       .columns = s.inputs,
                       .depth = s.units,
                       .a = strided(deltas.at, s.units, 1),
                       .b = strided(b.parameter(weights), input_stride, unit_stride)};
    const flow below = inputs.needs_deltas ? flow_of(b, back, inputs.width) : flow{};
    b.add_gradient(weight_gradient(s, inputs, deltas), weights, bias);
    return below;
  };
  const bool needs_deltas = inputs.needs_deltas || b.learns(weights) || (bias && b.learns(*bias));
  return {.outputs = flow_of(b, forward, s.places * s.units, needs_deltas), .backward = backward};
}

}  // namespace

flow flow_of(plan_builder& b, product p, std::size_t width, bool needs_deltas) {
  flow made = new_flow(b, width, needs_deltas);
  p.c = made.at;
  const bool is_extensible = p.activation == curve::none && p.slope == curve::none;
  const std::size_t number = b.add(std::move(p));
  if (is_extensible) made.producer = number;
  return made;
}

lowered_layer lower(plan_builder& b, const layer_kind::dense& kind, const flow& inputs,
                    const layer_site& site) {
  return lower_affine(b, {.inputs = kind.inputs, .units = kind.units, .is_by_unit = true}, inputs,
                      site.parameters);
}

lowered_layer lower(plan_builder& b, const layer_kind::linear& kind, const flow& inputs,
                    const layer_site& site) {
  return lower_affine(
      b, {.places = kind.inputs.pixels(), .inputs = kind.inputs.channels, .units = kind.units},
      inputs, site.parameters);
}

lowered_layer lower(plan_builder& b, const layer_kind::low_rank& kind, const flow& inputs,
                    const layer_site& site) {
  const std::size_t places = kind.wide.inputs.pixels();
  const std::size_t channels = kind.wide.inputs.channels;
  const std::size_t first = site.parameters + ((channels + 1) * kind.wide.units);
  const lowered_layer narrowed =
      lower_affine(b, {.places = places, .inputs = channels, .units = kind.rank, .has_bias = false},
                   inputs, first);
  const lowered_layer widened = lower_affine(
      b, {.places = places, .inputs = kind.rank, .units = kind.wide.units, .has_bias = false},
      narrowed.outputs, first + (channels * kind.rank));
  const lowered_layer wide = lower(b, kind.wide, inputs, site);
  return side_by_side(b, wide, in_sequence({narrowed, widened}), inputs);
}

}  // namespace starling::optimizers::devices
