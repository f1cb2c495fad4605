#pragma once

#include <cstddef>
#include <optional>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

/// One process of a swarm.
struct process_choice {
  std::optional<std::size_t> host{};  ///< Its place in `hosts.list`; none: it runs all members.
  std::size_t threads = 1;
};

/// The members that one process runs. Counts are real numbers, since some are expectations.
struct process_load {
  bool on_host = false;
  bool tree = false;         ///< A star or a hierarchy.
  double nodes = 0;          ///< In this process.
  double trainers = 0;       ///< Of these, how many train in any round of the run.
  double busy = 0;           ///< Of these, how many train at the same time.
  double threads = 1;        ///< Of the process.
  double aggregators = 0;    ///< In this process, the root included.
  bool root = false;         ///< The root of a tree is here.
  double links = 0;          ///< From the nodes here.
  double remote_inputs = 0;  ///< Members on other hosts whose updates arrive here in a round.
};

/// Throws: invalid_swarm where the hosts do not match the swarm.
process_load load_of(const plan& run, const process_choice& process);

}  // namespace starling::actors
