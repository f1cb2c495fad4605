#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/network/peer/content/content_exchange.hpp"
#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/session/peer_session.hpp"
#include "actors/network/peer/topics/topic_table.hpp"
#include "messages/timing/deadline_index.hpp"

namespace starling::actors {

/// A host without rounds: sessions, bans, topics and content, with no clock, entropy or I/O.
///
/// The same calls give the same effects, to the byte.
/// Cost: O(log sessions) for a frame, a message or a deadline. Only a ban, a publication, a fetch
///       from any peer and a download that loses its session visit all sessions.
class peer_core {
 public:
  /// `check_options` must accept the options.
  explicit peer_core(peer_options options);
  peer_core(const peer_core&) = delete;
  peer_core& operator=(const peer_core&) = delete;

  /// Starts the handshake. `session` must not be open.
  [[nodiscard]] peer_effects attach(session_id session, const link_terms& terms, peer_time now);
  [[nodiscard]] peer_effects receive(session_id session, std::vector<std::byte> frame,
                                     peer_time now);
  /// The link's connection has ended.
  [[nodiscard]] peer_effects detach(session_id session, std::string detail, peer_time now);
  [[nodiscard]] peer_effects step(peer_command command, peer_time now);
  /// Does everything that is due.
  [[nodiscard]] peer_effects advance(peer_time now);
  /// Closes all sessions.
  [[nodiscard]] peer_effects stop(peer_time now);

  /// When to call `advance` next.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  [[nodiscard]] peer_statistics statistics() const;

 private:
  void apply(const send_message& command);
  void apply(publish_message& command);
  void apply(subscribe_topic& command);
  void apply(const unsubscribe_topic& command);
  void apply(const ban_peer& command);
  void apply(replace_bans& command);
  void apply(const disconnect_session& command);

  /// Calls `change` on an open session, and then updates everything that depends on its state.
  template <class Change>
  void change_session(session_id id, Change change);
  void close(session_id id, const close_cause& cause);
  void close_banned_sessions();
  void on_publication(session_id from, const messages::peer_publication& publication);
  /// Counts it, and warns at most once a minute.
  void drop_publication(const messages::peer_id& author, const std::string& reason);
  void broadcast(const messages::peer_control& control, std::optional<session_id> except);
  void emit(content_effects effects);
  /// Both warn if they return false.
  [[nodiscard]] bool check_topic(const std::string& topic);
  [[nodiscard]] bool check_payload(std::size_t size);
  [[nodiscard]] peer_session* find_joined(session_id id);
  [[nodiscard]] session_context context() const;
  /// Ends a call: counts the frames and hands out the effects.
  peer_effects finish();

  peer_options options_;
  messages::key_material entropy_;
  std::map<session_id, peer_session> sessions_;
  /// Never later than a session's real deadline; traffic moves that back without an update here.
  messages::deadline_index<session_id> deadlines_;
  std::size_t admitted_ = 0;  ///< Sessions that are admitted or joined.
  banned_peers bans_;
  topic_table topics_;
  content_exchange content_;
  peer_statistics statistics_;
  messages::time_point next_publication_warning_ = messages::time_point::min();

  peer_time now_;     ///< Of the call in progress.
  peer_effects out_;  ///< Of the call in progress.
};

}  // namespace starling::actors
