#include "actors/jobs/worker/runtime/local_workers_driver.hpp"

#include <atomic>
#include <future>
#include <stdexcept>
#include <utility>

#include <caf/send.hpp>

#include "actors/network/peer/memory_link_actor.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "actors/system/task_folder_driver.hpp"

namespace starling::actors {

namespace {

/// Above those of the server's connections, which count from 1.
session_id next_local_session() {
  static std::atomic<std::uint64_t> next{std::uint64_t{1} << 63U};
  return session_id{next++};
}

}  // namespace

/// A worker with its peer and its link. Callbacks hold it weakly, so it ends with its owner.
class local_workers::linked_worker : public std::enable_shared_from_this<linked_worker> {
 public:
  linked_worker(actor_owner& owner, peer_link_handle server)
      : owner_(&owner), server_(std::move(server)) {}
  linked_worker(const linked_worker&) = delete;
  linked_worker& operator=(const linked_worker&) = delete;
  ~linked_worker() {
    if (worker_) caf::anon_send_exit(worker_, caf::exit_reason::user_shutdown);
    if (peer_) caf::anon_send_exit(peer_, caf::exit_reason::user_shutdown);
  }

  void start(worker_setup setup) {
    const auto ended = std::make_shared<std::promise<void>>();
    ended_ = ended->get_future();
    setup.on_end = [ended, warn = setup.on_warning,
                    name = setup.options.name](const worker_ended& end) {
      if (!end.error.empty()) warn("worker " + name + " has stopped: " + end.error);
      ended->set_value();
    };
    peer_ = spawn_peer(*owner_, worker_peer_options(setup.options.identity, fresh_entropy()));
    worker_ = spawn_worker(*owner_, peer_, std::move(setup));
    link();
  }

  void stop() {
    stopping_ = true;
    caf::anon_send(worker_, stop_worker{});
  }

  void wait() const { ended_.wait(); }

 private:
  /// Even this link can close: it falls silent while the process is suspended.
  void link() {
    const auto relink = [weak = weak_from_this()](const close_cause& cause) {
      const auto self = weak.lock();
      if (self && !self->stopping_ && !is_permanent(cause.reason)) self->link();
    };
    const auto session = next_local_session();
    spawn_memory_link(*owner_, {server_, session, {.role = "worker"}},
                      {peer_, session, {.role = "server"}}, {.on_closed = relink});
  }

  actor_owner* owner_;
  peer_link_handle server_;
  peer_handle peer_;
  worker_handle worker_;
  std::future<void> ended_;
  std::atomic<bool> stopping_ = false;
};

local_workers::local_workers(caf::actor_system& system, const peer_link_handle& server,
                             std::size_t count, const worker_process_options& options)
    : owner_(system, {"a worker of the server", escalation::end_process}) {
  if (count > 0) remove_abandoned_task_folders();
  for (std::size_t number = 1; number <= count; ++number) {
    auto setup = machine_worker_setup(options, identity_from(fresh_entropy()));
    setup.options.name += '-' + std::to_string(number);
    workers_.push_back(std::make_shared<linked_worker>(*owner_, server));
    workers_.back()->start(std::move(setup));
  }
}

local_workers::~local_workers() {
  for (const auto& worker : workers_) worker->stop();
  for (const auto& worker : workers_) worker->wait();
}

}  // namespace starling::actors
