#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include "actors/network/peer/content/content_source.hpp"
#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/interface/peer_options.hpp"
#include "messages/timing/deadline_index.hpp"

namespace starling::actors {

/// Chooses the session that each item is fetched from, and the next one when that fails.
///
/// Every fetch that is not cancelled ends in one `content_arrived` or `content_failed`. A fetch
/// whose session closes keeps its chunks for `content_stall_timeout`. `options` must outlive the
/// fetcher.
class content_fetcher {
 public:
  explicit content_fetcher(const peer_options& options) : options_(&options) {}
  content_fetcher(const content_fetcher&) = delete;
  content_fetcher& operator=(const content_fetcher&) = delete;

  void fetch(const fetch_content& command, messages::time_point now, content_effects& out);
  /// Returns whether the item was being fetched.
  bool cancel(const messages::content_id& id, messages::time_point now, content_effects& out);

  void on_joined(session_id session, const messages::peer_id& peer, messages::time_point now,
                 content_effects& out);
  void on_left(session_id session, messages::time_point now, content_effects& out);
  void receive(session_id session, const messages::peer_control& answer, messages::time_point now,
               content_effects& out);

  void advance(messages::time_point now, content_effects& out);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  struct fetch_state {
    /// Here while no session is being asked; otherwise `source` has it.
    std::optional<content_download> parked;
    session_id source;
    std::deque<session_id> candidates;    ///< Still to be asked.
    bool asks_everyone = false;           ///< Sessions that join become candidates.
    std::set<messages::peer_id> awaited;  ///< Their next sessions become candidates.
    messages::time_point waits_until;     ///< For a session to join, when no candidate is left.
    content_failed failure;               ///< What is reported if no session delivers.
  };

  /// Hands a parked fetch to its next candidate, lets it wait, or ends it.
  void try_next(messages::content_id id, messages::time_point now, content_effects& out);
  void on_ended(ended_download ended, messages::time_point now, content_effects& out);
  /// Advances the sources in `changed_`, and any to which they pass their downloads.
  void advance_changed(messages::time_point now, content_effects& out);

  const peer_options* options_;
  std::map<session_id, messages::peer_id> sessions_;
  std::map<messages::content_id, fetch_state> fetches_;
  std::map<session_id, content_source> sources_;  ///< Only of sessions that have downloads.
  std::set<session_id> changed_;
  messages::deadline_index<session_id> source_deadlines_;
  messages::deadline_index<messages::content_id> parked_until_;
  std::uint64_t request_numbers_ = 0;
};

}  // namespace starling::actors
