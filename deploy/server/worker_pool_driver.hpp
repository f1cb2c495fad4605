#pragma once

#include <list>

#include "actors/system/bounded_child_driver.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

/// Starts workers on this machine while the load is high. They end by themselves when they are
/// idle.
struct worker_pool {
  std::vector<std::string> command{};
  std::size_t workers_max = 0;
  std::size_t load_mark = 2;  ///< Open shards for each worker.
  std::list<actors::bounded_child> running{};
  messages::time_point next_start{};

  /// Starts one a second at most. `needs_another`: a job cannot go on without one more worker.
  void adjust(std::size_t shards_open, std::size_t workers, bool needs_another,
              const std::function<void(const std::string&)>& tell) {
    const auto now = transports::now();
    running.remove_if([&](actors::bounded_child& one) {
      const auto status = one->ended();
      const auto said = one->read_err();
      if (status)
        tell(status == 0 ? "an idle worker has stopped" : "warning: a worker has failed: " + said);
      return status.has_value();
    });
    if (now < next_start || running.size() >= workers_max) return;
    if (!needs_another && shards_open <= load_mark * workers) return;
    next_start = now + std::chrono::seconds(1);
    running.emplace_back(command);
    tell("starts worker " + std::to_string(running.size()) + " of at most " +
         std::to_string(workers_max));
  }
};

}  // namespace starling::deploy
