#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/training/pass_table.hpp"
#include "optimizers/backends/devices/training/plan/plan.hpp"

namespace starling::optimizers::devices {

/// One plan on one device, with its table and its recordings.
class plan_runner {
 public:
  /// Throws: device_error if an array of the plan is too large for a kernel's indices.
  plan_runner(std::shared_ptr<device> on, plan lowered);

  /// Nodes that run together.
  struct turn {
    std::size_t first = 0;
    std::size_t count = 0;
    address workspace = 0;
  };
  /// Calls `take` for as many nodes at a time as have room, and as fit `bytes_wanted` if one does.
  ///
  /// Throws: device_error if one node has no room.
  void in_turns(std::size_t nodes, std::uint64_t bytes_wanted,
                const std::function<void(const turn&)>& take);

  /// The same entry with the workspace of a turn's `node`, and with the constants.
  [[nodiscard]] pass_entry placed(pass_entry entry, const turn& now, std::size_t node) const;

  /// Uploads the table that `fill` writes, replays the plan `steps` times, and returns the results.
  std::vector<float> run(const turn& now, pass_table::sizes counts, std::size_t steps,
                         const std::function<void(pass_table&)>& fill);

 private:
  [[nodiscard]] const recording& recording_for(const turn& now);

  std::shared_ptr<device> on_;
  plan plan_;
  memory constants_;
  memory table_;
  std::size_t table_bytes_ = 0;
  /// By the nodes of the grid; with products of a library, by the turn's nodes and its workspace.
  std::map<std::pair<std::size_t, address>, std::unique_ptr<recording>> recordings_;
};

}  // namespace starling::optimizers::devices
