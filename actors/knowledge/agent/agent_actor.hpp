#pragma once

#include "actors/knowledge/agent/agent_core.hpp"
#include "actors/network/peer/peer_handles_actor.hpp"

namespace starling::knowledge {

/// A user's call. `run` must not throw. `done` follows once its effects are under way; if the actor
/// has ended, both are dropped.
struct agent_call {
  std::function<void(agent_core&, actors::peer_time)> run;
  std::function<void()> done;
};

using agent_handle = caf::typed_actor<caf::reacts_to<agent_call>>;

/// Both are called on the actor's thread, and must not block.
struct agent_outputs {
  std::function<void(const std::vector<field_entry>&)> on_fields;
  std::function<void(const std::string&)> on_line;
};

/// Starts an agent as the application of `peer`, which has the same identity and no links yet. An
/// exit message ends the agent, but not the peer.
agent_handle spawn_agent(actors::actor_owner& owner, const actors::peer_handle& peer,
                         std::shared_ptr<agent_core> core, agent_outputs outputs);

/// The system's steady and wall clocks.
actors::peer_time agent_clock_now();

}  // namespace starling::knowledge

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::knowledge::agent_call)
