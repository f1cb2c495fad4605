#include <algorithm>
#include <bit>
#include <format>
#include <tuple>
#include <utility>

#include "optimizers/backends/devices/training/layers/lowering.hpp"
#include "optimizers/backends/devices/training/plan/row_sums.hpp"

namespace starling::optimizers::devices {

namespace {

/// A thread holds up to four runs of a row, or eight where that keeps the row within a warp.
std::size_t lanes_of_row(std::size_t width) {
  const std::size_t runs = std::bit_ceil(parts_of(width, 4));
  return std::max(std::clamp<std::size_t>(runs / 4, 1, 32), runs / 8);
}

/// `call` is the forward one.
flow lower_layer_norm_back(plan_builder& b, kernel_call call, const layer_shape& shape,
                           std::size_t scale, const flow& inputs, const flow& deltas) {
  constexpr std::size_t turns = 2;
  const std::size_t width = shape.channels;
  const std::size_t block_rows = turns * call.threads / lanes_of_row(width);
  const bool learns_scale = b.learns(scale);
  const std::size_t learned = (learns_scale ? width : 0) + (b.learns(scale + width) ? width : 0);
  call.entry = "normalise_rows_back";
  call.constants.insert({{"TURNS", turns},
                         {"LEARNS", learned > 0},
                         {"PASSES", inputs.needs_deltas},
                         {"RUN", width % 4 == 0 ? 4 : 1}});
  call.blocks = parts_of(b.examples() * shape.pixels(), block_rows);
  const place parts = learned > 0 ? b.array(call.blocks * 2 * width) : place{};
  call.arguments = {inputs.at, b.parameter(scale), deltas.at, parts};
  const flow below =
      flow_of(b, extensible_call{.call = std::move(call)}, inputs.needs_deltas ? inputs.width : 0);
  if (learned == 0) return below;
  // If both blocks are learned, their gradients are neighbours, and one launch writes them.
  const std::size_t skipped = learns_scale ? 0 : width;
  std::ignore = b.gradient(scale + skipped + learned - 1);
  const row_sum sum{.from = parts + skipped,
                    .to = b.gradient(scale + skipped),
                    .columns = learned,
                    .stride = 2 * width,
                    .places = shape.pixels(),
                    .joined = block_rows};
  b.add(call_for(sum, b.examples()));
  return below;
}

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::layer_norm& kind, const flow& inputs,
                    const layer_site& site) {
  constexpr std::size_t width_max = 8'192;  // What a block's registers hold.
  const layer_shape shape = kind.inputs;
  if (shape.channels > width_max) {
    throw unsupported_layer(std::format("a layer_norm of more than {} channels", width_max));
  }
  const std::size_t scale = site.parameters;
  const std::size_t shift = scale + shape.channels;
  const std::size_t lanes = lanes_of_row(shape.channels);
  const bool is_aligned = b.parameter(scale).offset % 4 == 0 && b.parameter(shift).offset % 4 == 0;
  const flow outputs =
      new_flow(b, inputs.width, inputs.needs_deltas || b.learns(scale) || b.learns(shift));
  kernel_call call{.file = "layer_norm.cl",
                   .entry = "normalise_rows",
                   .constants = {{"WIDTH", shape.channels},
                                 {"PLACES", shape.pixels()},
                                 {"LANES", lanes},
                                 {"ALIGNED", is_aligned}},
                   .arguments = {inputs.at, b.parameter(scale), b.parameter(shift), outputs.at}};
  call.blocks = parts_of(b.examples() * shape.pixels(), call.threads / lanes);
  b.add(call);
  const auto backward = [=, &b](const flow& deltas) {
    return lower_layer_norm_back(b, call, shape, scale, inputs, deltas);
  };
  return {.outputs = outputs, .backward = backward};
}

}  // namespace starling::optimizers::devices
