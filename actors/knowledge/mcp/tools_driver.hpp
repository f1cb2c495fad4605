#pragma once

#include "actors/jobs/format/json_text.hpp"
#include "actors/knowledge/agent/agent_driver.hpp"

namespace starling::knowledge {

using mcp_json = actors::json_value;

/// The tools' descriptions.
const mcp_json& mcp_tools();
/// Throws: agent_error.
void check_mcp_arguments(const mcp_json& arguments, const mcp_json& schema);
/// Takes checked arguments. Throws: agent_error.
mcp_json call_mcp_tool(agent& local, const std::string& tool, const mcp_json& arguments);

}  // namespace starling::knowledge
