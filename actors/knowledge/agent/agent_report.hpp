#pragma once

#include "actors/knowledge/agent/agent_types.hpp"

namespace starling::knowledge {

/// A JSON object with the members of `agent_stats`.
std::string stats_as_json(const agent_stats& stats);
/// A JSON array of objects with the members of `known_agent`; the load is "cpu_percent" and
/// "free_mb", or null in both.
std::string agents_as_json(const std::vector<known_agent>& agents);
/// A JSON array of {"id", "reason", "shared"}.
std::string bans_as_json(const std::vector<banned_author>& bans);
/// The `starling_knowledge_*` metrics in Prometheus' text format.
std::string knowledge_metrics(const agent_stats& stats);

}  // namespace starling::knowledge
