#pragma once

#include <filesystem>
#include <memory>

#include "actors/network/peer/peer_handles_actor.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"
#include "transports/channel/channel.hpp"

namespace starling::actors {

struct peer_runtime_options {
  peer_options peer;  ///< The runtime fills in `entropy`.
  /// Is read at the start and whenever it changes, and new bans are appended. Empty: none.
  std::filesystem::path ban_file{};
  /// Hears that the ban file cannot be read or written; on any thread.
  std::function<void(const std::string&)> on_warning{};
  /// Frames that may wait behind a channel's full queue; beyond that the link is closed.
  messages::byte_count backlog_max{std::size_t{8} << 20U};
  /// Gets all bans at the start and after each change; on any thread. It must not call the runtime.
  std::function<void(const banned_peers&)> on_bans{};
};

using connection_id = messages::strong<struct connection_id_tag, std::uint64_t>;

/// 32 random bytes from the operating system.
peer_entropy fresh_entropy();

/// A peer actor with real connections and a ban file. Any thread may use it. Send `set_application`
/// to `peer()` before the first `accept` or `connect`.
class peer_runtime {
 public:
  /// Throws: std::invalid_argument for the options; std::runtime_error for the ban file.
  peer_runtime(actor_owner& owner, peer_runtime_options options);
  ~peer_runtime();
  peer_runtime(const peer_runtime&) = delete;
  peer_runtime& operator=(const peer_runtime&) = delete;

  [[nodiscard]] const peer_handle& peer() const;

  /// Attaches an open channel. Return the result from the accept callback of `channel_routes`.
  transports::channel_events accept(std::unique_ptr<transports::channel> channel, link_terms terms);

  /// Keeps one session up until `stop`; see `redial_schedule` for the order and the pauses.
  /// Throws: std::runtime_error if a URL, the token, the authority or the proxy is unusable.
  connection_id connect(connect_options options);
  /// Ends that session and dials no more.
  void disconnect(connection_id connection);

  /// Stores a ban and calls `on_bans` before it returns. The peer's sessions are then closed.
  void ban(const messages::peer_id& peer, const std::string& reason);
  /// Returns whether the peer was banned. Throws: std::runtime_error for the ban file.
  bool lift_ban(const messages::peer_id& peer);

  /// Waits until no frames are held back for this session, or for any. False after `timeout`.
  [[nodiscard]] bool wait_for_room(std::optional<session_id> session,
                                   messages::duration timeout) const;

  /// Stops the peer and waits up to two seconds for its goodbyes to leave; the destructor does so,
  /// too. Afterwards nothing is reported and `accept` drops its channel. Call it before the HTTP
  /// server is destroyed, and not from an actor or a callback.
  void stop();

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace starling::actors
