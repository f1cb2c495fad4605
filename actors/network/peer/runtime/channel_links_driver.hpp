#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <shared_mutex>

#include "actors/network/peer/runtime/mailbox_probe_actor.hpp"
#include "transports/channel/channel.hpp"

namespace starling::actors {

/// For whoever dialed a link. Both are optional, and are called on the peer actor's thread.
struct link_observer {
  std::function<void(session_id)> joined{};
  std::function<void(const close_cause&)> closed{};
};

/// Binds channels to one peer actor. Any thread may use it.
///
/// Limits: a channel is paused while 4 MiB of its frames wait in the peer's mailbox.
class channel_links : public std::enable_shared_from_this<channel_links> {
 public:
  channel_links(actor_owner& owner, peer_handle peer, messages::byte_count backlog_max);

  transports::channel_events attach(std::unique_ptr<transports::channel> channel, link_terms terms,
                                    link_observer observer = {});
  void disconnect(session_id session);
  /// Returns whether no frames are held back for this session, or for any.
  bool wait_for_room(std::optional<session_id> session, messages::duration timeout);
  /// Stops the peer, waits for the channels to close, and lets go of the actors: a channel that
  /// lingers must not keep a handle beyond the life of the actor system.
  void stop(messages::duration timeout);

 private:
  class link;

  template <class Message>
  void send_to_peer(Message message);
  void probe(std::function<void()> reached);
  void set_backlogged(session_id session, bool is_backlogged);
  void remove(session_id session);

  const messages::byte_count backlog_max_;
  std::shared_mutex handles_mutex_;
  peer_handle peer_;  ///< Null after `stop`.
  mailbox_probe_handle probe_;

  std::mutex mutex_;  ///< Of the members below.
  std::condition_variable changed_;
  std::map<session_id, std::shared_ptr<link>> open_;
  std::set<session_id> backlogged_;
  session_id last_session_{};
  bool stopping_ = false;
};

}  // namespace starling::actors
