#include "optimizers/backends/devices/training/plan_runner.hpp"

#include <algorithm>
#include <bit>
#include <format>
#include <limits>
#include <utility>

#include "optimizers/core/machine/memory.hpp"

namespace starling::optimizers::devices {

namespace {

constexpr std::size_t turn_nodes_max = 16'384;
constexpr std::size_t library_recordings_max = 8;

/// Four sizes of grid for each power of two bound the recordings. The other nodes are masked.
std::size_t grid_nodes(std::size_t nodes) {
  const std::size_t unit = std::max(1UZ, std::bit_floor(nodes) / 4);
  return parts_of(nodes, unit) * unit;
}

library_product in_workspace(library_product product, std::span<const std::uint64_t> offsets,
                             address workspace) {
  product.a.first = workspace + (offsets[0] * sizeof(float));
  product.b.first = workspace + (offsets[1] * sizeof(float));
  product.c = workspace + (offsets[2] * sizeof(float));
  return product;
}

}  // namespace

plan_runner::plan_runner(std::shared_ptr<device> on, plan lowered)
    : on_(std::move(on)), plan_(std::move(lowered)) {
  constexpr std::size_t array_max = std::numeric_limits<std::int32_t>::max() - (1U << 20U);
  if (plan_.largest_array > array_max) {
    throw device_error(device_error::kind::out_of_memory,
                       std::format("a step needs an array of {} numbers, and a device takes {}\n"
                                   "hint: use a smaller batch, or more micro-batches",
                                   plan_.largest_array, array_max));
  }
  const auto bytes = std::as_bytes(std::span(plan_.constants));
  constants_ = on_->allocate(bytes.size());
  on_->upload(bytes, constants_->first());
}

void plan_runner::in_turns(std::size_t nodes, std::uint64_t bytes_wanted,
                           const std::function<void(const turn&)>& take) {
  const std::uint64_t each = plan_.workspace_bytes;
  const std::uint64_t all = on_->facts().memory_bytes;
  const std::uint64_t free = all - std::min(all, on_->usage().bytes_allocated);
  // An eighth is left for the table, and for the device's other users.
  const std::uint64_t fitting = std::min(bytes_wanted, free - (free / 8)) / each;
  std::size_t together = std::clamp<std::size_t>(std::min(nodes, fitting), 1, turn_nodes_max);
  memory workspace;
  while (!workspace) {
    try {
      workspace = on_->allocate(together * each);
    } catch (const device_error& error) {
      if (error.cause != device_error::kind::out_of_memory) throw;
      if (together == 1) {
        throw device_error(
            error.cause,
            std::format("one node's step needs {}, and {} has {} free\n"
                        "hint: use a smaller batch, or more micro-batches",
                        byte_size_text(each), on_->facts().name, byte_size_text(free)));
      }
      together /= 2;
    }
  }
  for (std::size_t first = 0; first < nodes; first += together) {
    take({.first = first,
          .count = std::min(together, nodes - first),
          .workspace = workspace->first()});
  }
}

pass_entry plan_runner::placed(pass_entry entry, const turn& now, std::size_t node) const {
  entry.workspace = now.workspace + (node * plan_.workspace_bytes);
  entry.constants = constants_->first();
  return entry;
}

const recording& plan_runner::recording_for(const turn& now) {
  const bool uses_library = std::ranges::any_of(
      plan_.launches, [](const launch& one) { return one.product.has_value(); });
  const std::size_t nodes = grid_nodes(now.count);
  const auto key =
      uses_library ? std::pair(now.count, now.workspace) : std::pair(nodes, address{0});
  if (const auto found = recordings_.find(key); found != recordings_.end()) return *found->second;
  if (uses_library && recordings_.size() >= library_recordings_max) recordings_.clear();
  std::vector<launch> launches;
  for (launch one : plan_.launches) {
    if (one.product) {
      for (std::size_t i = 0; i < now.count; ++i) {
        const address workspace = now.workspace + (i * plan_.workspace_bytes);
        launches.push_back({.product = in_workspace(*one.product, one.arguments, workspace)});
      }
      continue;
    }
    one.blocks[2] = static_cast<std::uint32_t>(nodes);
    one.arguments.insert(one.arguments.begin(), table_->first());
    launches.push_back(std::move(one));
  }
  return *recordings_.emplace(key, on_->record(std::move(launches))).first->second;
}

std::vector<float> plan_runner::run(const turn& now, pass_table::sizes counts, std::size_t steps,
                                    const std::function<void(pass_table&)>& fill) {
  counts.nodes = grid_nodes(counts.nodes);
  if (counts.bytes() > table_bytes_) {
    const std::size_t bytes = std::bit_ceil(counts.bytes());
    table_ = on_->allocate(bytes);
    table_bytes_ = bytes;
    recordings_.clear();
  }
  pass_table table(table_->first(), counts);
  fill(table);
  const recording& step = recording_for(now);
  on_->upload(table.bytes(), table_->first());
  for (std::size_t i = 0; i < steps; ++i) step.replay();
  std::vector<float> results(counts.results);
  on_->download(table.result(0), std::as_writable_bytes(std::span(results)));
  return results;
}

}  // namespace starling::optimizers::devices
