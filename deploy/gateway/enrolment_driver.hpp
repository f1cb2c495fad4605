#pragma once

#include "actors/core/plan/radio_options.hpp"
#include "messages/agent/agent_identity.hpp"
#include "messages/security/files/key_text.hpp"

// The keys of an agent, as its board and its gateway hold them. All throw invalid_swarm.

namespace starling::deploy {

/// Of `radio.key`.
messages::identity_seeds gateway_seeds(const radio_options& radio);

/// `own`: the keys of one that signs. Another's link key follows from its name and the gateway's
/// secret, which it does not give away.
messages::agent_identity identity_page(const agent_options& agent,
                                       const messages::identity_seeds& gateway,
                                       const messages::identity_seeds& own);

/// `public_text`: of one that signs, as `starling keygen` writes it.
messages::agent_credentials credentials_of(const agent_options& agent,
                                           const messages::identity_seeds& gateway,
                                           const std::string& public_text);

}  // namespace starling::deploy
