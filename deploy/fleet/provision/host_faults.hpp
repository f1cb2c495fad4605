#pragma once

#include <optional>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

struct host_fault {
  std::string key;
  std::string message;
  /// False: a program that brings its own trainers or objective could still be the host.
  bool stops_every_program = true;
};

/// The first reason why a host of `swarm` would not start, as far as that is known without its
/// keys, data and machine. Peer ids may be missing.
std::optional<host_fault> find_host_fault(swarm_options swarm);

}  // namespace starling::deploy
