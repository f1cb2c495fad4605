#pragma once

#include <string>

#include "actors/core/swarm/memory_forecast.hpp"

namespace starling::deploy {

/// A table with a row for one process and one for each host, and what it leaves out.
std::string memory_text(const actors::memory_forecast& forecast);

/// The same in bytes, as one JSON object; docs/reference/commands/models.md lists its keys.
std::string memory_json(const actors::memory_forecast& forecast);

}  // namespace starling::deploy
