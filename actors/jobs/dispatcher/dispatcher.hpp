#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <vector>

#include "actors/jobs/dispatcher/change_log.hpp"
#include "actors/jobs/dispatcher/client_requests.hpp"
#include "actors/jobs/dispatcher/result_intake.hpp"

namespace starling::actors {

/// Connects the scheduler to the store, to clients and to workers. It has no clock, thread or
/// socket of its own. For one thread at a time.
///
/// Give it all the events that are at hand and then call `flush`: they share one commit, and one
/// message to each worker.
class dispatcher {
 public:
  static constexpr std::chrono::seconds maintenance_interval{1};

  /// Opens the store and resumes its unfinished jobs.
  ///
  /// Throws: job_error.
  dispatcher(dispatcher_options options, messages::time_point now);

  void handle(dispatcher_request request, messages::time_point now);
  void handle(const peer_event& event, messages::time_point now);
  /// In place of a `message_received` that has been through `check_message` on another thread.
  void handle(checked_message message, messages::time_point now);
  /// Does all that is due, and returns the commands for the peer.
  [[nodiscard]] std::vector<peer_command> flush(messages::time_point now);
  /// When to call `flush` if nothing else happens.
  [[nodiscard]] messages::time_point next_deadline() const;
  /// Commits what is pending and answers all open requests. Without it they are dropped, as in a
  /// crash.
  void close(messages::time_point now);

 private:
  template <class Request>
  void route(Request request);
  void serve(const job_request::workers& request);
  void serve(const job_request::figures& request);
  void serve(job_request::set_bans request);

  void on(const peer_joined& joined);
  void on(const peer_left& left);
  void on(const peer_rejected& rejected);
  void on(const peer_banned& banned);
  void on(const message_received& message) { handle(check_message(message), state_.now); }
  void on(const publication_received& /*publication*/) {}
  void on(const content_wanted& wanted);
  void on(const content_arrived& arrived) { results_.handle(arrived); }
  void on(const content_failed& failed) { results_.handle(failed); }
  void on(const peer_warning& warning) { state_.log("warning: " + warning.text); }
  void on_status(const checked_message& message, messages::worker_status status);

  void carry_out_effects();
  void send(worker_orders orders);
  void after_commit();
  /// So that a client sees all that has happened before its request, if the store can be written.
  void commit_before_reading();
  void maintain();
  void announce_problem();

  dispatcher_state state_;
  change_log changes_{state_};
  client_requests clients_{state_};
  result_intake results_{state_};
  messages::time_point maintenance_due_;
  std::optional<job_fault> announced_fault_;
  std::set<session_id> specialists_;  ///< By their tickets, whatever they report.
};

}  // namespace starling::actors
