#include <algorithm>
#include <array>
#include <cstdint>
#include <format>
#include <numeric>
#include <utility>

#include "optimizers/backends/devices/training/layers/lowering.hpp"

namespace starling::optimizers::devices {

namespace {

/// Where a norm's mean and variance come from.
enum class norm_statistics : std::uint8_t { of_example, of_batch, observed };

struct picture_norm {
  layer_shape inputs;
  std::size_t group_size = 1;  ///< In channels.
  norm_statistics statistics = norm_statistics::of_example;

  [[nodiscard]] bool joins() const { return statistics == norm_statistics::of_batch; }
  [[nodiscard]] std::size_t pictures(const plan_builder& b) const {
    return joins() ? 1 : b.examples();
  }
};

/// What the calls of both directions share. A slab is as wide as the threads can hold in registers,
/// but fills a sector of 32 bytes if the channels do.
kernel_call call_by_slabs(const plan_builder& b, const picture_norm& norm) {
  constexpr std::size_t threads = 256, turns_max = 8, sector_channels = 8;
  const std::size_t channels = norm.inputs.channels;
  const std::size_t run = channels % 4 == 0 ? 4 : 1;
  const std::size_t pixels = norm.inputs.pixels() * (norm.joins() ? b.examples() : 1);
  const std::size_t least = std::lcm(norm.group_size, run);
  if (least > threads * run) {
    throw unsupported_layer(
        std::format("the layer group_norm with {} channels in a group", norm.group_size));
  }
  const auto turns_for = [&](std::size_t slab) { return parts_of(pixels, threads / (slab / run)); };
  std::size_t slab = least;
  for (std::size_t wider = 2 * least; wider <= std::min(channels, threads * run); wider += least) {
    const bool is_better = slab < sector_channels || turns_for(wider) <= turns_max;
    if (channels % wider == 0 && is_better) slab = wider;
  }
  return {.file = "picture_norm.cl",
          .entry = {},
          .constants = {{"PIXELS", norm.inputs.pixels()},
                        {"CHANNELS", channels},
                        {"GROUP_SIZE", norm.group_size},
                        {"JOINS", norm.joins()},
                        {"OBSERVED", norm.statistics == norm_statistics::observed},
                        {"RUN", run},
                        {"SLAB", slab},
                        {"TURNS", std::min(turns_for(slab), turns_max)},
                        {"HELD", turns_for(slab) <= turns_max}},
          .threads = threads,
          .blocks = norm.pictures(b) * (channels / slab)};
}

/// The scale, the shift, and a batch norm's mean and variance.
struct norm_blocks {
  std::array<place, 4> values{};
  std::size_t learned = 0;  ///< A bit for each.
};

norm_blocks blocks_of(const plan_builder& b, const picture_norm& norm, std::size_t first) {
  norm_blocks found;
  const std::size_t count = norm.statistics == norm_statistics::of_example ? 2 : 4;
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t offset = first + (i * norm.inputs.channels);
    found.values.at(i) = b.parameter(offset);
    if (b.learns(offset)) found.learned |= 1UZ << i;
  }
  return found;
}

void add_norm_gradient(plan_builder& b, const picture_norm& norm, std::size_t first, place shares,
                       place statistics) {
  constexpr std::size_t threads = 64;
  const std::size_t channels = norm.inputs.channels;
  const auto [values, learned] = blocks_of(b, norm, first);
  if (learned == 0) return;
  kernel_call call{
      .file = "picture_norm.cl",
      .entry = "picture_norm_gradient",
      .constants = {{"CHANNELS", channels}, {"JOINS", norm.joins()}, {"LEARNS", learned}},
      .threads = threads,
      .blocks = parts_of(channels, threads),
      .arguments = {shares, statistics, values[2], values[3]}};
  for (std::size_t i = 0; i < values.size(); ++i) {
    const bool is_learned = ((learned >> i) & 1U) != 0;
    call.arguments.emplace_back(is_learned ? b.gradient(first + (i * channels)) : place{});
  }
  b.add(std::move(call));
}

lowered_layer lower_picture_norm(plan_builder& b, const picture_norm& norm, const flow& inputs,
                                 std::size_t first) {
  const norm_blocks blocks = blocks_of(b, norm, first);
  const std::size_t two_for_each_channel = 2 * norm.pictures(b) * norm.inputs.channels;
  const place statistics = b.array(two_for_each_channel);
  const auto backward = [=, &b](const flow& deltas) {
    const place shares = b.array(two_for_each_channel);
    kernel_call back = call_by_slabs(b, norm);
    back.entry = "picture_norm_back";
    back.constants["PASSES_ON"] = inputs.needs_deltas ? 1 : 0;
    back.arguments = {inputs.at, deltas.at, blocks.values[0], statistics, shares};
    const flow below = flow_of(b, extensible_call{.call = std::move(back)},
                               inputs.needs_deltas ? inputs.width : 0);
    add_norm_gradient(b, norm, first, shares, statistics);
    return below;
  };
  const auto& [scale, shift, mean, variance] = blocks.values;
  kernel_call forward = call_by_slabs(b, norm);
  forward.entry = "picture_norm";
  forward.arguments = {inputs.at, scale, shift, statistics, mean, variance};
  return {.outputs = flow_of(b, extensible_call{.call = std::move(forward)}, inputs.width,
                             inputs.needs_deltas || blocks.learned != 0),
          .backward = backward};
}

}  // namespace

lowered_layer lower(plan_builder& b, const layer_kind::group_norm& kind, const flow& inputs,
                    const layer_site& site) {
  return lower_picture_norm(
      b, {.inputs = kind.inputs, .group_size = kind.inputs.channels / kind.groups}, inputs,
      site.parameters);
}

lowered_layer lower(plan_builder& b, const layer_kind::batch_norm& kind, const flow& inputs,
                    const layer_site& site) {
  const auto statistics = b.trains() ? norm_statistics::of_batch : norm_statistics::observed;
  return lower_picture_norm(b, {.inputs = kind.inputs, .statistics = statistics}, inputs,
                            site.parameters);
}

}  // namespace starling::optimizers::devices
