#pragma once

#include <functional>
#include <memory>
#include <string>

#include <openssl/types.h>

#include "actors/network/host/settings/host_counters.hpp"

namespace starling::actors {

/// Stands between CAF's TLS and strangers, for the connections made in a `tls_guard_scope`:
///
/// One connection's failure ends no other: OpenSSL collects errors per thread and takes what a
/// failed handshake left there for a failure of whichever connection it looks at next; CAF 0.17
/// never empties that list.
///
/// A handshake is over within five seconds and at most 64, or `hosts`, are under way, the oldest
/// making room. CAF waits for ever for whoever connects and says nothing.
///
/// Connections that end before their handshake is done are counted. Called again, the new counters
/// take the place of the old. Throws: std::runtime_error where OpenSSL refuses.
///
/// `on_failure` hears of each rejected certificate, with the name in the other side's certificate.
void guard_tls(
    const std::shared_ptr<host_counters>& counters, std::size_t hosts,
    std::function<void(const std::string& name, const std::string& why)> on_failure = {});

/// No guarded handshake that is under way goes on: a host is about to end.
void end_handshakes();

/// The TLS connections that this thread creates while it exists are guarded. All others in the
/// process, such as those of HTTPS or of a Python library, are left alone.
class tls_guard_scope {
 public:
  /// `socket` must outlive the connection.
  explicit tls_guard_scope(int socket);
  ~tls_guard_scope();
  tls_guard_scope(const tls_guard_scope&) = delete;
  tls_guard_scope& operator=(const tls_guard_scope&) = delete;

  /// The last connection that this thread created in a scope, which CAF does not show. Null: none.
  [[nodiscard]] static SSL* connection();
};

}  // namespace starling::actors
