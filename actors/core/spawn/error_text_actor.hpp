#pragma once

#include <string>

#include <caf/actor_system.hpp>
#include <caf/error.hpp>

namespace starling::actors {

/// The text that an error carries, or else CAF's description of it.
inline std::string error_text(caf::actor_system& system, const caf::error& failure) {
  if (failure && failure.context().match_elements<std::string>())
    return failure.context().get_as<std::string>(0);
  return system.render(failure);
}

}  // namespace starling::actors
