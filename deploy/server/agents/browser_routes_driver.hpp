#pragma once

#include <vector>

#include "transports/http/server_driver.hpp"

namespace starling::deploy {

/// Returns the routes of the browser agent, which anybody may read: the demo page at /agent/, and
/// the module at /agent/starling-agent.mjs with its types.
std::vector<transports::http_route> browser_agent_routes();

}  // namespace starling::deploy
