#pragma once

#include "deploy/server/live/swarm_view.hpp"

namespace starling::deploy {

/// What the page shows, drawn with the pieces of the report: HTML by the id of its place, and as
/// "states" the first letter of each node's state. `jobs`: {"workers", "jobs", "counts"}, or null.
/// A coordinator adds "knowledge" to it: {"name", "stats", "agents"}.
std::map<std::string, std::string> live_parts(const swarm_view& view, const web_json& jobs);

}  // namespace starling::deploy
