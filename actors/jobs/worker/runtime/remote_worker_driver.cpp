#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"

#include <condition_variable>
#include <mutex>
#include <stdexcept>
#include <utility>

#include <caf/send.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/jobs/worker/runtime/connection_log.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "actors/system/task_folder_driver.hpp"

namespace starling::actors {

namespace {

/// A signal handler can only set a flag, so the flag is polled.
constexpr std::chrono::milliseconds worker_stop_poll_interval{100};

/// Collects what the dialer and the worker report on their threads.
class worker_watch {
 public:
  explicit worker_watch(const remote_worker_options& options)
      : log_(options.process.log), lines_(!options.token.empty() || options.ticket) {}

  void on_report(const connect_report& report) {
    const std::scoped_lock lock(mutex_);
    if (error_) return;
    write(lines_.on_report(report));
    // The worker hears of a rejection by the peer itself, and ends.
    if (report.what == connect_report::kind::gave_up && !report.cause) end(lines_.error_of(report));
  }

  void on_registered(session_id session) {
    const std::scoped_lock lock(mutex_);
    write(lines_.on_registered(session));
  }

  void on_end(const worker_ended& ended) {
    const std::scoped_lock lock(mutex_);
    if (!error_) end(lines_.error_of(ended));
  }

  /// Once the worker has ended: its error, which is empty after a clean end.
  std::optional<std::string> wait_for_end(messages::duration timeout) {
    std::unique_lock lock(mutex_);
    ended_.wait_for(lock, timeout, [this] { return error_.has_value(); });
    return error_;
  }

 private:
  void write(const std::string& line) const {
    if (!line.empty() && log_) log_(line);
  }

  void end(std::string error) {
    error_ = std::move(error);
    ended_.notify_all();
  }

  std::function<void(const std::string&)> log_;
  std::mutex mutex_;
  std::condition_variable ended_;
  connection_log lines_;
  std::optional<std::string> error_;
};

peer_options remote_peer_options(const remote_worker_options& options) {
  auto peer = worker_peer_options(
      options.identity ? options.identity : identity_from(fresh_entropy()), fresh_entropy());
  peer.invitation = options.invitation;
  if (options.ticket) use_ticket(peer, *options.ticket);
  return peer;
}

connect_options remote_connect_options(const remote_worker_options& options, worker_watch& watch) {
  connect_options connect{options.urls, options.token, options.authority};
  if (!options.ticket) connect.terms.role = "server";
  connect.finds_token = !options.ticket && !options.invitation;
  connect.terms.expected = options.signer;
  connect.on_report = [&watch, tell = options.on_connection](const connect_report& report) {
    if (tell && report.what != connect_report::kind::polling)
      tell(report.what == connect_report::kind::joined);
    watch.on_report(report);
  };
  return connect;
}

}  // namespace

void run_remote_worker(const remote_worker_options& options, const std::atomic<bool>& stop) {
  remove_abandoned_task_folders();
  worker_watch watch(options);
  const auto peer = remote_peer_options(options);
  auto setup = machine_worker_setup(options.process, peer.identity);
  setup.options.server = options.signer;
  // The peer also admits other holders of the issuer's tickets, who must not pose as the server.
  if (!options.signer && options.ticket)
    setup.options.server = messages::peer_id_of(options.ticket->invitation.inviter);
  setup.options.idle_max = options.idle_max;
  setup.on_registered = [&watch](session_id session) { watch.on_registered(session); };
  setup.on_end = [&watch](const worker_ended& ended) { watch.on_end(ended); };

  // The peer and the worker share one thread, so that their messages wake no other.
  const actor_runtime actors({}, {"the worker"});
  peer_runtime runtime(actors.owner(), {peer});
  const auto worker = spawn_worker(actors.owner(), runtime.peer(), std::move(setup));
  runtime.connect(remote_connect_options(options, watch));

  std::optional<std::string> error;
  while (!error) {
    actors.owner().throw_if_failed();
    if (stop) caf::anon_send(worker, stop_worker{});
    error = watch.wait_for_end(worker_stop_poll_interval);
  }
  if (!error->empty()) throw std::runtime_error(*error);
}

}  // namespace starling::actors
