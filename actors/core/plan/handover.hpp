#pragma once

#include <atomic>
#include <cstddef>
#include <exception>
#include <memory>
#include <vector>

#include "actors/core/plan/prepared.hpp"

namespace starling::actors {

/// What one member leaves to its successor.
struct member_legacy {
  std::vector<std::byte> state{};   ///< Of its strategy.
  std::vector<std::byte> memory{};  ///< Of its rule, reputations and server optimizer.
  std::exception_ptr failure{};     ///< Why it could not leave all of that.
};

/// A plan is immutable, so a swarm grows by ending its members between two rounds and starting
/// those of a larger plan; see docs/decisions/0038-a-swarm-grows-between-rounds.md.
struct handover {
  prepared next;
  /// Whether nodes keep their states. They cannot where the examples are divided anew.
  bool keeps_states = false;
  std::shared_ptr<const progress> history;  ///< From the monitor; null: the run has ended instead.
  std::vector<member_legacy> legacies;      ///< By member; each writes its own when it exits.
  std::atomic<bool> collecting = false;     ///< `legacies` may be written.
};

}  // namespace starling::actors
