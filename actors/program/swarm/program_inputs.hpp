#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/program/part/local_run.hpp"

namespace starling::actors {

/// What a C++ application brings to a swarm that runs a federated program, as `plug_ins::program`.
/// The swarm's seed replaces those in the settings.
struct program_inputs {
  std::string file{};  ///< The compiled program; empty: `program.file`.
  /// Instead of `data` and `program.policy`. With hosts, each needs only its own, by its name; a
  /// host runs it under the policy that it has approved.
  std::vector<programs::local_site> sites{};
  programs::install_settings centre{};
  /// Gets the values of `emit` on a thread of the runtime. Empty: they become remarks.
  std::function<void(const std::string& place, const programs::named_value&)> on_emit{};
  /// Is asked every 20 ms while a part waits for an event. Empty: they come from standard input.
  programs::event_source events{};
};

}  // namespace starling::actors
