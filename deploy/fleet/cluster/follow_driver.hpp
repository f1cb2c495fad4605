#pragma once

#include <atomic>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "deploy/fleet/cluster/engine.hpp"

namespace starling::deploy {

/// Shows how the hosts stand and what the first one logs, until the run is over. Returns how they
/// stood then; none once `leave` is set. `shown` may be null.
///
/// Throws: runtime_error if the engine has not answered for five minutes.
std::optional<std::vector<host_progress>> follow_run(const cluster_run& run, engine& cluster,
                                                     std::ostream* shown,
                                                     const std::atomic<bool>& leave);

struct logged_line {
  std::string text;
  std::optional<std::uint64_t> round{};
};
/// The lines of a host's log: of those in JSON the message, and others as they are.
std::vector<logged_line> read_logged_lines(std::string log);

}  // namespace starling::deploy
