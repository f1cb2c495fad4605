#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "optimizers/programs/analysis/types.hpp"

namespace starling::programs {

/// A node of the program, with exchanges split into `Transmit` and `Receive`.
struct scheduled_node {
  node what{};
  std::string place = anywhere;  ///< Not of a loop.
  /// Of a loop: its body, and for each place that takes part the value that continues it there.
  std::vector<scheduled_node> inner{};
  std::map<std::string, std::string> conditions{};

  /// Messages go from one step to a later one. The centre works in even steps, sites in odd ones.
  std::int64_t step = 0;
  enum class phase : std::uint8_t { receive, compute, transmit } within_step = phase::compute;
};

/// Orders a program so that all places can follow the same order, each node as early as possible.
/// The sums of one step become one `Transmit`. Throws: program_error of kind `place`.
std::vector<scheduled_node> schedule(const std::vector<node>& nodes, const type_table& types,
                                     const place_table& places);

/// The node's inputs, and all values that its subgraphs use.
std::vector<std::string> used_values(const node& user);

}  // namespace starling::programs
