#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/jobs/dispatcher/job_requests.hpp"
#include "actors/jobs/dispatcher/open_jobs.hpp"
#include "actors/jobs/store/cache/report_cache_driver.hpp"
#include "actors/jobs/store/commit_queue.hpp"
#include "actors/network/peer/interface/peer_commands.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"

namespace starling::actors {

/// The role that a worker's ticket or connection must have.
inline constexpr const char* job_worker_role = "worker";
/// The largest file that a command may return: what a client can upload, too.
inline constexpr std::uint64_t job_file_bytes_max = 51 << 20;

/// The functions are called on the dispatcher's thread.
struct dispatcher_options {
  job_store_options store{};
  scheduler_options scheduler{};
  /// Jobs that arrive in quick succession reach the scheduler this often, so that their shards
  /// share messages. A job that a client asks about does not wait.
  messages::duration batch_interval = std::chrono::milliseconds(10);
  peer_entropy entropy{};  ///< Job ids derive from it, so it must be secret.
  /// The wall time at an instant of the dispatcher's clock.
  std::function<messages::wall_time(messages::time_point now)> wall_clock{};
  std::function<void(const std::string&)> log{};
  /// Hears why new jobs are rejected, and nothing once they are accepted again.
  std::function<void(const std::optional<job_error>&)> on_problem{};
  /// If set, it is given the reports of jobs that finish while no request waits for them.
  std::shared_ptr<report_cache> reports{};
  /// Verifies receipts on a thread of its own. Not for virtual time.
  bool verifier_thread = false;
};

/// What the parts of a dispatcher share.
///
/// The scheduler may be ahead of the store. Clients see only what the store has committed, and a
/// worker keeps each result until then.
struct dispatcher_state {
  dispatcher_state(dispatcher_options given, messages::time_point start)
      : options(std::move(given)),
        now(start),
        store(options.store),
        scheduler(options.scheduler, open.restore(), start) {}

  /// Milliseconds since 1970.
  [[nodiscard]] std::int64_t wall_ms() const {
    return options.wall_clock(now).time_since_epoch() / std::chrono::milliseconds(1);
  }
  event_outcome step(scheduler_event event) { return scheduler.step(std::move(event), now); }
  void log(const std::string& line) const {
    if (options.log) options.log(line);
  }
  /// To be called once the store has committed the job's end.
  void close_job(const std::string& id) {
    if (scheduler.find_job(id) != nullptr) step(job_event::cancelled{id});
    open.erase(id);
    closed_jobs.push_back(id);
  }

  dispatcher_options options;
  messages::time_point now;  ///< Of the event that is being handled.
  job_store store;
  commit_queue commits{store};
  open_jobs open{store};
  job_scheduler scheduler;
  banned_peers bans;
  dispatcher_counters counters;
  std::vector<std::string> closed_jobs;  ///< Since the dispatcher last looked.
  std::vector<peer_command> commands;    ///< For the peer, in order.
};

}  // namespace starling::actors
