#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/peer/interface/peer_events.hpp"
#include "actors/network/peer/interface/peer_options.hpp"

namespace starling::actors {

/// What has happened to a connection.
struct connect_report {
  enum class kind : unsigned char {
    joined,   ///< The handshake has succeeded.
    polling,  ///< WebSocket does not come through; reported once for each URL.
    failed,   ///< An attempt has failed or a session has ended, and another attempt follows.
    gave_up,  ///< Every URL has rejected this peer. It is the last report.
  };
  kind what = kind::failed;
  std::string url;
  std::string text{};  ///< A printable sentence that names the URL; empty for `joined`.
  int status = 0;      ///< Of the HTTP response that refused the connection, or 0.
  std::optional<close_cause> cause{};  ///< If the peers ended the link.
  session_id session{};                ///< Of `joined`.
};

/// One connection that is kept up, to whichever of the URLs answers.
struct connect_options {
  std::vector<std::string> urls;  ///< http(s)://HOST:PORT[/PREFIX]; the first is tried first.
  std::string token{};            ///< Sent as a bearer token, unless it is empty.
  std::string authority{};        ///< A PEM file; empty for the system's authorities.
  link_terms terms{};
  bool websocket = true;  ///< Whether to try WebSocket before polling.
  /// Is called on the I/O thread, and must not block.
  std::function<void(const connect_report&)> on_report{};
  std::string path{};          ///< Of the server's channel routes; empty for the default.
  bool shared_memory = false;  ///< The URLs are shm:///NAME instead.
  bool finds_token = false;    ///< Without `token`, that of this user's server on loopback is sent.
};

}  // namespace starling::actors
