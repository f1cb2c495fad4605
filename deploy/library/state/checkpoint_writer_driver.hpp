#pragma once

#include <functional>
#include <future>

#include "actors/core/plan/plan.hpp"

namespace starling::deploy {

/// Writes a run's checkpoints on another thread, one at a time. For the thread of the monitor.
class checkpoint_writer {
 public:
  checkpoint_writer(const actors::plan& run, bool may_skip,
                    std::function<void(const actors::checkpoint&)> write);

  /// First waits for the one before.
  void take(const actors::checkpoint& due);
  /// If it may skip, chooses the round of the next checkpoint when it is time.
  void round_closed(std::uint64_t round);
  void finish();

 private:
  std::shared_ptr<actors::run_counters> counters_;
  std::shared_ptr<actors::round_gate> gate_;
  std::uint64_t every_;
  std::uint64_t last_round_;
  bool skips_;
  std::function<void(const actors::checkpoint&)> write_;
  messages::time_point rest_until_;
  std::future<messages::time_point> writing_;  ///< Gives the next `rest_until_`.
};

}  // namespace starling::deploy
