#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "optimizers/backends/devices/training/pass_table.hpp"
#include "optimizers/core/gradient/device_requests.hpp"

namespace starling::optimizers::devices {

/// Where the `index`-th of `parts` micro-batches begins, as in `stepping_model`.
[[nodiscard]] constexpr std::size_t micro_batch_start(std::size_t index, std::size_t parts,
                                                      std::size_t examples) {
  return index * examples / parts;
}

/// The results of a request: its flag, and two sums for each pass.
[[nodiscard]] std::size_t result_count(const training_request& request, std::size_t micro_batches);

/// Appends `micro_batches` passes for each step. `entry` has the node's addresses as the first step
/// needs them, with its results at `update.flag`. Later steps read what the first has written.
/// Advances the powers of `memory`.
void append_passes(pass_table& table, std::size_t node, const training_request& request,
                   std::size_t micro_batches, pass_entry entry, optimizer_memory& memory);

/// Each step's mean loss, from the request's results. `places`: targets of one example.
[[nodiscard]] std::vector<float> mean_losses(const training_request& request,
                                             std::size_t micro_batches, std::size_t places,
                                             std::span<const float> results);

}  // namespace starling::optimizers::devices
