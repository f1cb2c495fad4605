#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "actors/core/resources/memory_estimate.hpp"

namespace starling::actors {

/// One part of a split model.
struct stage_forecast {
  std::size_t first_block = 0;
  std::size_t blocks = 0;
  std::uint64_t bytes = 0;
  double idle_share = 0;
};

/// The memory of a swarm's processes, found without allocating any parameters.
struct memory_forecast {
  prepared known;  ///< The plan has its options, graph and rules, but no strategies.
  workload sizes;
  memory_estimate one_process;         ///< If it runs all members, as `starling run` does.
  std::vector<memory_estimate> hosts;  ///< In the order of `hosts.list`.
  std::size_t threads = 1;
  std::string left_out;               ///< What the estimates cannot know; empty: nothing.
  std::string exchange;               ///< Whether a mesh is sharded, and why; else empty.
  std::vector<std::string> warnings;  ///< Unusual values, and a lack of memory on this machine.
  std::vector<stage_forecast> stages{};
};

struct forecast_options {
  std::size_t threads = 1;  ///< Of each process.
  /// If not 0: the members bring their own model, of so many parameters, and their own data.
  std::size_t client_parameters = 0;
  /// The data files are on other machines. They are not read and not counted, and the shape of an
  /// example is taken from the options.
  bool data_elsewhere = false;
};

/// Loads the data, since the model's size may depend on them.
///
/// Throws: invalid_swarm for wrong settings or data, and for members that bring their own
/// model unless `client_parameters` is set.
memory_forecast forecast_memory(const swarm_options& options, const plug_ins& own,
                                const forecast_options& how);

}  // namespace starling::actors
