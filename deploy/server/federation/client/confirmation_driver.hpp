#pragma once

#include <stdexcept>

#include "deploy/server/federation/client/member_driver.hpp"

// A command stores a decision in the folder of a site or a hub, and then leaves a file in `confirm`
// there. The server's actor lists those files, applies what the folder says, and removes them.

namespace starling::deploy::federation {

[[nodiscard]] bool has_server(const fs::path& folder);

/// For the server, before it reads the folder.
std::vector<fs::path> confirmation_requests(const fs::path& folder);
void confirm(const std::vector<fs::path>& requests);

/// A running server has not said that it applies a stored decision.
struct unconfirmed_decision : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// For a command, after it has stored a decision. Waits up to 20 seconds for the server of the
/// folder. Returns an empty text if that confirms, or a line that says that none runs.
/// Throws: unconfirmed_decision.
std::string unless_confirmed(const member& self);
/// The same after `change_roster`, which has asked the hub unless this is the hub's own folder.
std::string unless_hub_confirms(const member& self);

}  // namespace starling::deploy::federation
