#pragma once

// <starling/agent.hpp>: agents that share what they learn. See docs/guides/agents.md.

#include "actors/knowledge/agent/agent_driver.hpp"
#include "actors/knowledge/gun/relay_driver.hpp"
#include "actors/knowledge/gun/sea_driver.hpp"

namespace starling {

using knowledge::action_estimate;
using knowledge::agent;
using knowledge::agent_error;
using knowledge::agent_stats;
using knowledge::agent_transport;
using knowledge::author_id;
using knowledge::field_entry;
using knowledge::field_value;
using knowledge::graph_node;
using knowledge::graph_watch;
using knowledge::gun_options;
using knowledge::gun_relay;
using knowledge::memory_content;
using knowledge::memory_filter;
using knowledge::memory_id;
using knowledge::memory_metadata;
using knowledge::memory_record;
using knowledge::merge_counts;
using knowledge::node_link;
using knowledge::recall_options;
using knowledge::recalled_memory;
using knowledge::sea_decrypt;
using knowledge::sea_encrypt;

/// `starling::agent_options` describes a firmware agent.
using agent_settings = knowledge::agent_options;

}  // namespace starling
