#pragma once

#include <memory>

#include <caf/actor_system.hpp>
#include <caf/io/scribe.hpp>

namespace starling::actors {

enum class socket_end : unsigned char { connected, accepted };

/// What CAF's broker reads and writes a connected socket with. It differs from CAF's own:
///
/// - All bytes that come are signs of life. CAF counts whole messages, and a long one takes longer
///   on a slow link than a silence may.
/// - A message that announces more than hosts ever send ends the connection; CAF would take the
///   memory for it, up to 4 GiB.
/// - A connection that is closed here is gone seconds after the other side has taken its last byte,
///   whether that one closes its end or not.
///
/// Takes the socket, and keeps `held` as long. With TLS the handshake begins here and goes on as
/// the broker reads. Null where TLS cannot begin: the socket is closed then.
caf::io::scribe_ptr make_scribe(caf::actor_system& system, int socket, socket_end end, bool tls,
                                std::shared_ptr<void> held = nullptr);

}  // namespace starling::actors
