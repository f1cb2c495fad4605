#include <bit>
#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

flow mapped(plan_builder& b, kernel_call call, const flow& from) {
  const flow to = new_flow(b, from.width, from.needs_deltas);
  add_elementwise(b, std::move(call), from, to.at);
  return to;
}

lowered_layer lower_curve(plan_builder& b, curve which, const flow& inputs) {
  const bool keeps_inputs = which == curve::gelu || which == curve::silu;
  const std::map<std::string, std::size_t> constants{{"CURVE", std::to_underlying(which)}};
  flow outputs = inputs.shared();
  place kept = inputs.at;
  if (inputs.producer) {
    b.with_epilogue(*inputs.producer, [&](auto& p) {
      p.activation = which;
      if (keeps_inputs && inputs.needs_deltas) p.kept = kept = new_flow(b, inputs.width).at;
    });
  } else {
    outputs = mapped(b, {.entry = "activate", .constants = constants}, inputs);
    if (!keeps_inputs) kept = outputs.at;
  }
  const auto backward = [=, &b](const flow& deltas) {
    if (!deltas.producer) {
      return mapped(b, {.entry = "apply_slope", .constants = constants, .arguments = {kept}},
                    deltas);
    }
    b.with_epilogue(*deltas.producer, [&](auto& p) {
      p.slope = which;
      p.kept = kept;
    });
    return deltas.shared();
  };
  return {.outputs = outputs, .backward = backward};
}

}  // namespace

void add_elementwise(plan_builder& b, kernel_call call, const flow& from, place to) {
  call.file = "elementwise.cl";
  call.blocks = parts_of(b.examples() * from.width, 4 * call.threads);
  call.arguments.insert(call.arguments.begin(), {from.width, from.at, to});
  b.add(std::move(call));
}

flow flow_of(plan_builder& b, extensible_call call, std::size_t width, bool needs_deltas) {
  flow made = new_flow(b, width, needs_deltas);
  call.to = made.at;
  made.producer = b.add(std::move(call));
  return made;
}

flow sum_of(plan_builder& b, const flow& later, const flow& earlier) {
  STARLING_ASSERT(later.width == earlier.width, "the terms of a sum differ in size");
  flow sum = later;
  const auto adds = [](const auto& p) { return p.addend.has_value(); };
  if (later.producer && !b.with_epilogue(*later.producer, adds)) {
    b.with_epilogue(*later.producer, [&](auto& p) { p.addend = earlier.at; });
  } else {
    sum = mapped(b, {.entry = "add_arrays", .arguments = {earlier.at}}, later);
  }
  sum.needs_deltas = later.needs_deltas || earlier.needs_deltas;
  return sum;
}

lowered_layer lower(plan_builder& b, const layer_kind::relu& /*kind*/, const flow& inputs,
                    const layer_site& /*site*/) {
  return lower_curve(b, curve::relu, inputs);
}

lowered_layer lower(plan_builder& b, const layer_kind::tanh& /*kind*/, const flow& inputs,
                    const layer_site& /*site*/) {
  return lower_curve(b, curve::tanh, inputs);
}

lowered_layer lower(plan_builder& b, const layer_kind::gelu& /*kind*/, const flow& inputs,
                    const layer_site& /*site*/) {
  return lower_curve(b, curve::gelu, inputs);
}

lowered_layer lower(plan_builder& b, const layer_kind::silu& /*kind*/, const flow& inputs,
                    const layer_site& /*site*/) {
  return lower_curve(b, curve::silu, inputs);
}

lowered_layer lower(plan_builder& b, const layer_kind::dropout& kind, const flow& inputs,
                    const layer_site& site) {
  if (!b.trains()) return {.outputs = inputs, .backward = nullptr};
  constexpr double values = 65'536;
  const auto least = static_cast<std::uint64_t>(kind.share * values);
  const auto growth = static_cast<float>(values / (values - static_cast<double>(least)));
  const kernel_call call{.entry = "drop_out",
                         .arguments = {least, std::bit_cast<std::uint32_t>(growth),
                                       b.constants(site.path), site.path.size()}};
  const auto masked = [call, &b](const flow& from) { return mapped(b, call, from); };
  return {.outputs = masked(inputs), .backward = masked};
}

}  // namespace starling::optimizers::devices
