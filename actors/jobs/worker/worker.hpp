#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/worker/result_outbox.hpp"
#include "actors/jobs/worker/shard_queue.hpp"
#include "actors/jobs/worker/worker_events.hpp"

namespace starling::actors {

/// The capability of workers that run commands.
inline constexpr const char* trainings_capability = "trainings";
/// How long a stopping worker waits for the server to take its results.
inline constexpr std::chrono::seconds worker_stop_grace{5};
/// How long an idle worker stays after connecting, so that the server can assign it work.
inline constexpr std::chrono::seconds worker_connect_grace{1};
/// How long a result waits for those of the shards behind it, to share a message with them.
inline constexpr std::chrono::milliseconds worker_result_delay{20};

struct worker_options {
  std::shared_ptr<const messages::identity> identity{};  ///< That of its peer; signs the receipts.
  std::string instance{};  ///< New for each worker that starts; at most `job_id_bytes_max` bytes.
  std::string name{};
  std::vector<std::string> capabilities{};
  std::optional<messages::peer_id> server{};  ///< The only one to work for. None: the first seen.
  std::size_t memory_mb = 0;                  ///< The most that it offers; 0: all that is free.
  messages::duration idle_max{};              ///< It ends after this long without work; 0: never.
  std::uint32_t credit = 16;                  ///< Unfinished shards that it asks for.
};

/// What is wrong with the options, as a sentence; empty if they are valid.
std::string check_options(const worker_options& options);

/// The decisions of a worker: what to fetch, run, send and keep, and when to end. It goes on
/// computing while it has no connection. See docs/protocols/jobs.md.
class worker_core {
 public:
  worker_core(worker_options options, messages::time_point now);

  /// Takes one event, and returns what the owner must do, in order. `wall` goes into receipts.
  [[nodiscard]] worker_effects step(worker_event event, messages::time_point now,
                                    messages::wall_time wall);

  /// When the owner must feed `worker_deadline_passed`. It is in the past while results wait to be
  /// sent and no shard is left: those that end before the owner gets to it share one message.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  struct connection {
    session_id session;
    messages::time_point opened;
    messages::time_point status_sent;
    std::uint64_t seen = 0;
    bool registered = false;  ///< The server has sent a message.
  };

  void on(peer_event& event);
  void on(const machine_load& load);
  void on(run_finished& finished);
  void on(sandbox_restarted /*event*/);
  void on(stop_worker /*event*/);
  void on(worker_deadline_passed /*event*/);
  void on_joined(const peer_joined& joined);
  void on_closed(session_id session, const close_cause& cause);
  void on_message(const message_received& received);
  void apply(messages::dispatcher_message message, connection& link);

  void collect_results();
  void advance();
  void begin_stop(worker_ended::cause why);
  void end(worker_ended ending);
  void send(session_id session, messages::worker_message message);
  void send_results(const connection& link);
  void send_status(connection& link);
  [[nodiscard]] std::size_t held() const { return queue_.size() + results_.size(); }
  [[nodiscard]] messages::time_point status_due(const connection& link) const;
  [[nodiscard]] std::optional<messages::time_point> idle_end() const;

  worker_options options_;
  messages::worker_telemetry telemetry_;
  shard_queue queue_;
  result_outbox results_;
  std::optional<connection> link_;

  std::optional<messages::shard_id> first_;               // of the queue, after the last step
  std::optional<messages::time_point> start_report_due_;  // until a status has named `first_`
  std::optional<messages::time_point> holding_since_;
  messages::time_point results_due_;  // while some are unsent
  messages::time_point last_work_;
  std::optional<messages::time_point> stop_deadline_;  // set while it is stopping
  worker_ended::cause stop_cause_ = worker_ended::cause::stopped;
  bool ended_ = false;

  // Of the step in progress.
  messages::time_point now_;
  messages::wall_time wall_;
  worker_effects out_;
  bool status_wanted_ = false;
};

}  // namespace starling::actors
