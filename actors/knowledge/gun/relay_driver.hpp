#pragma once

#include <memory>
#include <string>
#include <vector>

namespace starling::knowledge {

class agent;

struct gun_options {
  std::string address;  ///< HOST:PORT, or a port on 127.0.0.1. Port 0 picks a free one.
  /// Clients read and write this node, and those whose names begin with it and a slash.
  std::string prefix;
  /// The origins whose pages may connect, such as https://example.org, or * for all. Pages on
  /// loopback and programs that send no origin always may.
  std::vector<std::string> origins{};
};

/// Serves part of an agent's graph to GUN clients over a WebSocket at /gun, until it is destroyed.
/// Clients are anonymous, so the agent signs their writes. The relay never dials.
class gun_relay {
 public:
  /// The agent must outlive the relay.
  ///
  /// Throws: std::invalid_argument for the options; std::runtime_error if it cannot listen.
  gun_relay(agent& host, const gun_options& options);
  gun_relay(const gun_relay&) = delete;
  gun_relay& operator=(const gun_relay&) = delete;
  ~gun_relay();

  /// What a client lists in `peers`: http://HOST:PORT/gun.
  [[nodiscard]] std::string url() const;

 private:
  class state;
  std::unique_ptr<state> state_;
};

}  // namespace starling::knowledge
