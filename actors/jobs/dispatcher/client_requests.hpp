#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/jobs/dispatcher/dispatcher_state.hpp"

namespace starling::actors {

/// Serves the requests about jobs and content. A write is answered once it is committed.
///
/// A `handle` that throws job_error has not replied.
class client_requests {
 public:
  explicit client_requests(dispatcher_state& state) : state_(state) {}

  void handle(job_request::submit request);
  void handle(job_request::status request);
  void handle(job_request::cancel request);
  void handle(job_request::note_fetched request) { state_.store.note_fetched(request.job); }
  void handle(const job_request::list& request);
  void handle(job_request::put_content request);
  void handle(const job_request::read_content& request);
  void handle(job_request::put_pointer request);
  void handle(const job_request::read_pointer& request);

  /// Passes the accepted jobs that wait for their batch to the scheduler.
  void schedule_accepted();
  /// Does that if their batch is due.
  void schedule_due();
  [[nodiscard]] bool is_awaited(const std::string& id) const;
  /// Answers those who wait for this job. If nobody does, its report goes to the cache.
  void job_closed(const std::string& id);
  /// Answers those who wait no longer than this.
  void answer_until(messages::time_point time);
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  /// A job's id and a serial number.
  using waiter_key = std::pair<std::string, std::uint64_t>;
  struct waiter {
    messages::time_point deadline;
    job_reply<job_report> reply;
  };

  std::string next_id();
  [[nodiscard]] job_reason wait_reason(const std::string& id) const;
  [[nodiscard]] job_result<job_report> report_of(const std::string& id) const;
  void answer(const waiter_key& key);
  void cache_report(const std::string& id) const;

  dispatcher_state& state_;
  std::uint64_t serial_ = 0;
  std::vector<job_record> accepted_;  ///< Committed, and unknown to the scheduler so far.
  messages::time_point next_batch_ = messages::time_point::min();
  std::map<waiter_key, waiter> waiters_;
  std::set<std::pair<messages::time_point, waiter_key>> deadlines_;
};

}  // namespace starling::actors
