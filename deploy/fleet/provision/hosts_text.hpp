#pragma once

#include <string>
#include <vector>

#include "actors/core/plan/swarm_options.hpp"
#include "deploy/config/config_error.hpp"
#include "messages/types/result.hpp"

// Changes to the text of a swarm file that leave the rest of it as somebody has written it, with
// comments, order and blanks.

namespace starling::deploy {

/// The text with these peer ids, by the order of hosts.list. `name` is the file's, for errors.
///
/// Errors: those of a document; no hosts; a place that cannot be changed in the way it is written.
messages::result<std::string, config_error> with_peers(const std::string& text,
                                                       const std::string& name,
                                                       const std::vector<std::string>& peers);

/// The text with one more host at the end of hosts.list, and `nodes` in all. Of the host it has the
/// name, the address and the nodes. Errors: as above.
messages::result<std::string, config_error> with_host(const std::string& text,
                                                      const std::string& name,
                                                      const host_options& added, std::size_t nodes);

/// The text without the host at `index` of hosts.list, and with `nodes` in all. Comments on the
/// lines of that host go with it. Errors: as above, also for the only host.
messages::result<std::string, config_error> without_host(const std::string& text,
                                                         const std::string& name, std::size_t index,
                                                         std::size_t nodes);

}  // namespace starling::deploy
