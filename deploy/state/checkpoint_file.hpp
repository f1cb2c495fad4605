#pragma once

#include <string>
#include <string_view>

#include "actors/plan/plan.hpp"
#include "messages/types/result.hpp"

namespace starling::deploy {

/// By what a checkpoint names its swarm: only the same goes on from it.
struct swarm_names {
  std::string now;
  std::string first;  ///< As version 1 did.
};

/// Version 3 of the format, see docs/reference/checkpoint.md: its name, a hash of all that follows,
/// a line of JSON, and the parts that the line lists, one after the other.
std::string checkpoint_bytes(const actors::checkpoint& what, std::string_view swarm);

/// Any bytes give a checkpoint, of version 1 to 3, or one sentence that says why not: of another
/// swarm, cut, changed. Nothing is allocated for a length before its bytes are there.
messages::result<actors::checkpoint, std::string> read_checkpoint(std::string_view bytes,
                                                                  const swarm_names& swarm);

}  // namespace starling::deploy
