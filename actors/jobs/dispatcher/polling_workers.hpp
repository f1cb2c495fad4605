#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>

#include "actors/jobs/dispatcher/dispatcher_state.hpp"

namespace starling::actors {

/// Serves the workers of earlier releases, which poll over HTTP. Nothing here bans anyone: their
/// requests are not authenticated by their keys.
///
/// A `handle` that throws job_error has not replied.
class polling_workers {
 public:
  /// A signed telemetry statement is accepted for at most two minutes.
  static constexpr std::chrono::minutes telemetry_kept{3};
  /// A signed shard is valid for this long, plus the time that it takes on a slow line.
  static constexpr std::chrono::seconds shard_valid_for{60};
  static constexpr std::uint64_t slow_line_bytes_per_second = 12 << 10;

  explicit polling_workers(dispatcher_state& state) : state_(state) {}

  void handle(job_request::report request);
  void handle(job_request::claim request);
  void handle(const job_request::is_wanted& request);
  void handle(const job_request::disconnect& request);
  /// Gives the result to the scheduler, without a reply. Returns whether it counts.
  bool take(job_request::answer& request);

  void deliver(const polled_order& polled);
  /// Ends the polls that last no longer than this.
  void end_polls_until(messages::time_point time);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;
  /// Cost: linear in sessions.
  void forget_silent();

 private:
  struct known_session {
    messages::worker_telemetry telemetry;
    messages::time_point heard;
  };
  struct open_poll {
    messages::time_point deadline;
    job_reply<std::optional<polled_shard>> reply;
  };

  const messages::worker_telemetry& telemetry_of(const worker_session& session);
  void reply_to_poll(const worker_session& session, job_result<std::optional<polled_shard>> result);
  [[nodiscard]] polled_shard shard_for(const polled_order& polled) const;

  dispatcher_state& state_;
  std::map<worker_session, known_session> sessions_;
  std::map<worker_session, open_poll> polls_;
  std::set<std::pair<messages::time_point, worker_session>> deadlines_;
};

}  // namespace starling::actors
