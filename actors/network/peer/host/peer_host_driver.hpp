#pragma once

#include <memory>
#include <span>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "actors/network/peer/host/host_options.hpp"
#include "actors/network/peer/interface/peer_events.hpp"

namespace starling::actors {

/// `connect` or `get` has run out of time.
struct peer_timeout : std::runtime_error {
  using runtime_error::runtime_error;
};

/// A host without rounds: an identity, sessions with other hosts, topics and content by hash. Users
/// construct it as `starling::peer_host`, which reads the key file.
///
/// Any thread may call any member. Wrong arguments throw std::invalid_argument; other failures,
/// and calls after `close`, throw std::runtime_error. A timeout of `std::nullopt` never passes.
class basic_peer_host {
 public:
  using bytes = std::span<const std::byte>;
  using timeout = std::optional<messages::duration>;

  /// `key` is the content of `options.key_file`, or null.
  basic_peer_host(peer_host_options options, std::shared_ptr<const messages::identity> key);
  ~basic_peer_host();
  basic_peer_host(const basic_peer_host&) = delete;
  basic_peer_host& operator=(const basic_peer_host&) = delete;

  [[nodiscard]] const messages::peer_id& id() const;

  /// Accepts connections at HOST:PORT, and returns the URL. Port 0 picks a free one.
  std::string listen(const std::string& address, const peer_listen_options& options = {});
  /// Waits until one of the URLs has admitted this host. From then on it reconnects by itself.
  /// Throws: peer_timeout with the last failure; std::runtime_error if a URL is unusable or all
  /// reject it.
  peer_joined connect(const std::vector<std::string>& urls,
                      const peer_connect_options& options = {});
  peer_joined connect(const std::string& url, const peer_connect_options& options = {}) {
    return connect(std::vector{url}, options);
  }

  /// Returns a ticket with a new key, as one line. Treat it like a password.
  [[nodiscard]] std::string invite(const std::string& role = "peer",
                                   std::chrono::seconds valid_for = std::chrono::hours(24)) const;
  /// Closes the peer's sessions and rejects it from now on.
  void ban(const messages::peer_id& peer, const std::string& reason);
  /// The open sessions, oldest first. Several may have one peer id.
  [[nodiscard]] std::vector<peer_joined> peers() const;

  /// Sends at most 1 MiB, which arrive at most once. It waits while the connection is behind.
  /// Throws: std::runtime_error if there is no such session.
  void send(session_id to, bytes payload);
  /// Sends to the newest session of this peer.
  void send(const messages::peer_id& to, bytes payload);

  void subscribe(const std::string& topic);
  void unsubscribe(const std::string& topic);
  /// Signs at most 1 MiB and sends them to all other hosts that can be reached.
  void publish(const std::string& topic, bytes payload);

  /// Offers content to connected hosts until `release`, and returns its SHA-256.
  messages::content_id put(bytes content);
  /// The content stays in the cache until its room is needed.
  void release(const messages::content_id& id);
  /// Returns content from the cache or from a connected host.
  /// Throws: peer_timeout; std::runtime_error if nobody has it or the transfer stalls.
  messages::shared_bytes get(const messages::content_id& id, timeout limit = std::nullopt);

  /// Returns the oldest unread event; nothing after `limit`, or once the host is closed and all are
  /// read. It is never one of the `content_` events.
  std::optional<peer_event> next_event(timeout limit = std::nullopt);

  /// Sends what is queued, for a few seconds at most, and disconnects. The destructor does so, too.
  void close();

  struct state;

 private:
  std::unique_ptr<state> state_;
};

}  // namespace starling::actors
