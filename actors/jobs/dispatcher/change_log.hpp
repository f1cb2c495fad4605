#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "actors/jobs/dispatcher/dispatcher_state.hpp"

namespace starling::actors {

/// Queues the scheduler's changes for the store, and tells the scheduler how many are committed.
///
/// The changes of one job are committed in order. They are not urgent, so that they can share the
/// commit of a later request. They are retried until they succeed, and dropped if a client has
/// ended the job in the meantime.
class change_log {
 public:
  explicit change_log(dispatcher_state& state) : state_(state) {}

  void append(std::vector<scheduler_change> changes);

 private:
  struct group {
    std::uint64_t first = 0;  ///< Position of its first change among all that were appended.
    std::vector<scheduler_change> changes{};
  };

  void enqueue(group changes);
  void write(const group& changes);
  void on_committed(const group& changes);

  dispatcher_state& state_;
  std::uint64_t appended_ = 0;
  std::set<std::uint64_t> uncommitted_;  ///< `first` of each group in the queue.
};

}  // namespace starling::actors
