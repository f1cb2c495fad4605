#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "actors/simulator/seed_report.hpp"

namespace starling::actors {

struct seed_range {
  std::uint64_t first = 1;
  std::uint64_t count = 1;
  /// A seed that takes longer counts as a hang.
  std::chrono::milliseconds timeout = std::chrono::seconds(60);
  /// Is asked several times a second; true ends the range, without the seed that is running.
  std::function<bool()> stop = [] { return false; };
};

/// Calls `simulate` for each seed in a child process, and `on_report` here, in order.
///
/// A seed that throws, or that kills the child, violates NoCrash; one that exceeds the timeout
/// violates Termination. A new child then continues with the next seed. It forks, so no other
/// thread may hold a lock that `simulate` needs.
/// Throws: std::system_error where no child can be started.
void simulate_seeds(const seed_range& range,
                    const std::function<seed_report(std::uint64_t)>& simulate,
                    const std::function<void(const seed_report&)>& on_report);

}  // namespace starling::actors
