#pragma once

#include "actors/knowledge/agent/agent_core.hpp"
#include "actors/network/peer/interface/peer_options.hpp"
#include "optimizers/vectors/text/text_embedder.hpp"

namespace starling::knowledge {

/// What an agent starts from.
struct agent_setup {
  agent_core_options core;
  actors::peer_options peer;
  std::string ticket;  ///< With its key, also if a renewal was given.
};

/// Checks the options, loads the embedder and opens the folder. Throws: agent_error.
agent_setup prepare_agent(const agent_options& options, bool is_coordinator);

/// Takes a ticket, or the name of a file that only its owner may read. Throws: agent_error.
actors::peer_ticket load_agent_ticket(const std::string& ticket_or_file);

/// The ticket that the folder was last opened with, or nothing. Throws: agent_error.
std::string ticket_in_folder(const std::filesystem::path& folder);

/// `url` with ws or wss replaced by http or https. Throws: agent_error for any other scheme.
std::string coordinator_http_url(const std::string& url);

/// Where a coordinator accepts agents by shared memory.
std::string coordinator_shm_url(const author_id& coordinator);

}  // namespace starling::knowledge
