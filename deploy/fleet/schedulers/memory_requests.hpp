#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "actors/core/plan/swarm_options.hpp"

namespace starling::deploy {

/// What a scheduler should reserve for each host of a swarm.
struct memory_requests {
  std::map<std::string, std::uint64_t> mebibytes;  ///< By the host's name.
  std::string warning{};                           ///< What they leave out; empty: nothing.
};

/// The estimated peak with a margin, on a machine with a core for all that can run in parallel.
/// Data files and models that cannot be read here are left out, with a warning.
memory_requests request_memory(const swarm_options& swarm);

}  // namespace starling::deploy
