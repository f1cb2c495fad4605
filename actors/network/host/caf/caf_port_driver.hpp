#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "actors/network/host/settings/host_handles_actor.hpp"
#include "actors/network/host/wire/address.hpp"
#include "messages/types/result.hpp"
#include "transports/channel/channel.hpp"

namespace caf {
class actor_system;
}

namespace starling::actors {

/// Where other hosts reach an actor here by CAF's remoting, until destroyed; connections live on.
///
/// CAF's own listener tries again at once, and for ever, when the process has no descriptor left,
/// throws on the thread of all connections where TLS cannot begin, and keeps whoever connects and
/// says nothing.
///
/// `connections_max`: at a time; more are turned away. Errors: one sentence.
messages::result<std::unique_ptr<transports::listener>, std::string> listen_for_caf(
    caf::actor_system& system, const address& at, const reception_handle& reached, bool tls,
    std::size_t connections_max);

}  // namespace starling::actors
