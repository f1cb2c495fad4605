#pragma once

#include <openssl/ssl.h>
#include <caf/fwd.hpp>
#include <string>

namespace starling::actors {

// Values that the two ends of a connection share only if nothing stands between them. Hosts compare
// them in an envelope, which binds the connection to their keys. All are empty where unknown.

/// RFC 9266, after the handshake.
std::string tls_channel_binding(SSL* connection);
/// Both addresses of a socket on loopback, with its kernel and network namespace.
std::string local_channel_binding(int socket);

/// An empty binding forgets the socket.
void set_channel_binding(int socket, std::string binding);
/// Of CAF's direct connection to a process.
std::string channel_binding_to(caf::actor_system& system, const caf::node_id& process);

}  // namespace starling::actors
