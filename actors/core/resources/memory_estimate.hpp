#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "actors/core/resources/process_load.hpp"
#include "actors/core/resources/workload.hpp"

namespace starling::actors {

/// The resident memory of one process at its peak, in bytes.
struct memory_estimate {
  std::uint64_t program = 0;  ///< Code, actors and the buffers of connections.
  std::uint64_t data = 0;
  std::uint64_t models = 0;     ///< Parameters and updates.
  std::uint64_t optimizer = 0;  ///< The state of local and server optimizers.
  std::uint64_t gradients = 0;
  std::uint64_t activations = 0;
  std::uint64_t checkpoints = 0;
  /// Of the last five, what any run that reaches its end holds at one time, with any number of
  /// threads: a lower bound, where the others are estimates.
  std::uint64_t certain = 0;
  /// On its GPU, so no part of the peak: with all nodes side by side, and at least. 0 without one.
  std::uint64_t device = 0;
  std::uint64_t device_certain = 0;

  struct part {
    std::string_view name;
    std::uint64_t bytes;
  };
  [[nodiscard]] std::array<part, 7> parts() const;
  /// The sum of the parts.
  [[nodiscard]] std::uint64_t peak() const;
};

/// `run` needs its options, graph and rules. Amounts saturate at 2^60.
///
/// Throws: invalid_swarm where the hosts do not match the swarm.
memory_estimate estimate_memory(const plan& run, const workload& sizes,
                                const process_choice& process);

}  // namespace starling::actors
