#include <utility>

#include "messages/assertion.hpp"
#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// The entries of pooling.cl for one layer.
struct pooling_kernels {
  layer_shape inputs;
  std::size_t side = 1;

  /// The channels that a thread takes. Four choices share a word, so each must fit into a byte.
  [[nodiscard]] std::size_t run() const { return inputs.channels % 4 == 0 && side <= 16 ? 4 : 1; }

  /// Returns what the call writes: `width` numbers for each example.
  flow add(plan_builder& b, kernel_call call, std::size_t width, bool needs_deltas = false) const {
    call.file = "pooling.cl";
    call.constants.insert({{"HEIGHT", inputs.height},
                           {"WIDTH", inputs.width},
                           {"CHANNELS", inputs.channels},
                           {"SIDE", side},
                           {"RUN", run()}});
    call.blocks = parts_of(b.examples() * width, run() * call.threads);
    return flow_of(b, extensible_call{.call = std::move(call)}, width, needs_deltas);
  }
};

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::max_pooling& kind, const flow& inputs,
                    const layer_site& /*site*/) {
  const pooling_kernels entries{.inputs = kind.inputs, .side = kind.side};
  const std::size_t width =
      (kind.inputs.height / kind.side) * (kind.inputs.width / kind.side) * kind.inputs.channels;
  const place choices = inputs.needs_deltas ? new_flow(b, width / entries.run()).at : place{};
  const auto backward = [=, &b](const flow& deltas) {
    return entries.add(b, {.entry = "max_pool_back", .arguments = {deltas.at, choices}},
                       inputs.width);
  };
  const kernel_call forward{.entry = "max_pool",
                            .constants = {{"CHOOSES", inputs.needs_deltas}},
                            .arguments = {inputs.at, choices}};
  return {.outputs = entries.add(b, forward, width, inputs.needs_deltas), .backward = backward};
}

lowered_layer lower(plan_builder& b, const layer_kind::mean_pooling& kind, const flow& inputs,
                    const layer_site& /*site*/) {
  const pooling_kernels entries{.inputs = kind.inputs};
  const auto backward = [=, &b](const flow& deltas) {
    return entries.add(b, {.entry = "mean_pool_back", .arguments = {deltas.at}}, inputs.width);
  };
  const kernel_call forward{.entry = "mean_pool", .threads = 64, .arguments = {inputs.at}};
  return {.outputs = entries.add(b, forward, kind.inputs.channels, inputs.needs_deltas),
          .backward = backward};
}

lowered_layer lower(plan_builder& b, const layer_kind::planes& kind, const flow& inputs,
                    const layer_site& /*site*/) {
  STARLING_ASSERT(!inputs.needs_deltas, "planes are not the first layer");
  const kernel_call forward{.entry = "interleave_planes", .arguments = {inputs.at}};
  return {.outputs = pooling_kernels{.inputs = kind.inputs}.add(b, forward, inputs.width),
          .backward = nullptr};
}

}  // namespace starling::optimizers::devices
