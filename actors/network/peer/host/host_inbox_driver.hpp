#pragma once

#include <condition_variable>
#include <mutex>

#include "actors/network/peer/host/event_queue.hpp"
#include "actors/network/peer/host/host_options.hpp"
#include "actors/network/peer/runtime/connect_options.hpp"

namespace starling::actors {

/// What a peer has reported, for the threads of its user. Any thread may use it.
class peer_inbox {
 public:
  using timeout = std::optional<messages::duration>;
  using fetch_outcome = messages::result<messages::shared_bytes, std::string>;

  /// One call of `connect`. The inbox's lock guards it.
  struct connect_progress {
    std::optional<session_id> session{};
    std::string failure{};  ///< The last one.
    bool gave_up = false;
    bool returned = false;  ///< From then on, failures become warnings.
  };
  /// Shared by the calls of `get` that wait for one item.
  using pending_fetch = std::shared_ptr<std::optional<fetch_outcome>>;

  explicit peer_inbox(const peer_host_options& options)
      : while_waiting_(options.while_waiting), events_(options.unread_events_max) {}

  void record(peer_event event);
  void record(connect_progress& progress, const connect_report& report);
  /// Ends all waiting.
  void close();

  [[nodiscard]] std::vector<peer_joined> sessions() const;
  [[nodiscard]] bool has_session(session_id session) const;
  [[nodiscard]] std::optional<session_id> newest_session(const messages::peer_id& peer) const;

  std::optional<peer_event> next_event(timeout limit);
  /// Returns nothing after `limit` or `close`, or if the connection gave up.
  std::optional<peer_joined> await_session(connect_progress& progress, timeout limit);
  [[nodiscard]] connect_progress read(const connect_progress& progress) const;
  void await_departure(const messages::peer_id& peer, timeout limit);

  /// `start` is called under the lock, unless the item is being fetched already.
  pending_fetch begin_fetch(const messages::content_id& id, const std::function<void()>& start);
  std::optional<fetch_outcome> await_fetch(const pending_fetch& fetch, timeout limit);
  /// `cancel` is called under the lock if the fetch goes on and nobody else waits for it.
  void end_fetch(const messages::content_id& id, pending_fetch fetch,
                 const std::function<void()>& cancel);

 private:
  void wait(std::unique_lock<std::mutex>& lock, timeout limit, const std::function<bool()>& done);
  void finish_fetch(const messages::content_id& id, fetch_outcome outcome);
  [[nodiscard]] std::optional<session_id> find_newest(const messages::peer_id& peer) const;

  const std::function<void()> while_waiting_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  peer_event_queue events_;
  std::map<session_id, peer_joined> sessions_;
  /// Another thread reports the end of a session, so the warning that follows it can come first.
  std::map<session_id, peer_warning> warnings_after_leaving_;
  std::map<messages::content_id, pending_fetch> fetches_;
  bool closed_ = false;
};

}  // namespace starling::actors
