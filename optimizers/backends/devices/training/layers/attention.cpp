#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>

#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// A launch of attention.cl, without its arguments. A thread's registers bound `slice_max`.
kernel_call attention_call(const plan_builder& b, const layer_kind::attention& kind,
                           std::string entry, std::size_t slice_max) {
  const product_arithmetic& how = b.options().arithmetic;
  const std::size_t length = kind.inputs.pixels();
  const std::size_t width = kind.inputs.channels / kind.heads;
  const std::size_t slices = parts_of(width, slice_max);
  const std::size_t unit = how.uses_mma ? 16 : 4;
  const std::size_t block_rows = length > 32 ? 64 : 32;
  const float scale = 1 / std::sqrt(static_cast<float>(width));
  return {.file = "attention.cl",
          .entry = std::move(entry),
          .constants = {{"LENGTH", length},
                        {"HEADS", kind.heads},
                        {"WIDTH", width},
                        {"SLICE", parts_of(width, slices * unit) * unit},
                        {"TILE", how.uses_mma ? 32 : 16},
                        {"SCALE", std::bit_cast<std::uint32_t>(scale)},
                        {"USES_MMA", how.uses_mma},
                        {"FACTORS", how.uses_mma ? std::to_underlying(how.factors) : 0}},
          .threads = how.uses_mma ? 2 * block_rows : block_rows,
          .blocks = b.examples() * kind.heads * parts_of(length, block_rows),
          .blocks_y = slices};
}

/// From the queries, keys and values to what the heads have gathered.
lowered_layer lower_heads(plan_builder& b, const layer_kind::attention& kind, const flow& asked) {
  const std::size_t softmaxes = kind.heads * kind.inputs.pixels();
  const flow gathered = new_flow(b, kind.inputs.size(), asked.needs_deltas);
  const place log_sums = new_flow(b, softmaxes).at;
  kernel_call forward = attention_call(b, kind, "attend", 64);
  forward.arguments = {asked.at, gathered.at, log_sums};
  b.add(std::move(forward));
  const auto backward = [=, &b](const flow& deltas) {
    const flow below = new_flow(b, asked.width);
    const place means = new_flow(b, softmaxes).at;
    const std::size_t slice_max = b.options().arithmetic.uses_mma ? 64 : 32;
    kernel_call back = attention_call(b, kind, "attend_back", slice_max);
    back.arguments = {asked.at, gathered.at, log_sums, deltas.at, means, below.at};
    for (const std::size_t by_keys : {0UZ, 1UZ}) {
      back.constants["BY_KEYS"] = by_keys;
      b.add(back);
    }
    return below;
  };
  return {.outputs = gathered, .backward = backward};
}

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::attention& kind, const flow& inputs,
                    const layer_site& site) {
  const std::size_t channels = kind.inputs.channels;
  const layer_kind::linear to_heads{.inputs = kind.inputs, .units = 3 * channels};
  const layer_kind::linear from_heads{.inputs = kind.inputs, .units = channels};
  const lowered_layer asked = lower(b, to_heads, inputs, site);
  const lowered_layer heads = lower_heads(b, kind, asked.outputs);
  const lowered_layer outputs =
      lower(b, from_heads, heads.outputs,
            {.parameters = site.parameters + ((channels + 1) * 3 * channels)});
  return in_sequence({asked, heads, outputs});
}

}  // namespace starling::optimizers::devices
