#include "actors/jobs/worker/worker_actor.hpp"

#include <chrono>
#include <map>
#include <stdexcept>
#include <utility>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/actor_counts_driver.hpp"
#include "actors/core/spawn/error_text_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/core/supervisor/restart_policy.hpp"
#include "actors/jobs/worker/sandbox_actor.hpp"

namespace starling::actors {

/// The deadline `due` has come. None: one that was already in the past.
struct worker_timer {
  std::optional<messages::time_point> due;
};

}  // namespace starling::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(starling::actors::worker_timer)

namespace starling::actors {

namespace {

constexpr std::chrono::seconds worker_measure_interval{10};
/// A crash costs one shard. A worker that fails them all would drain the queue.
constexpr supervision_options sandbox_restarts{.restarts_max = 100,
                                               .window = std::chrono::seconds(60)};
constexpr machine_load unmeasured_load{.free_mb = 1024};
/// Holds the largest module or file, which has 51 MiB.
constexpr messages::byte_count worker_content_bytes_max{std::size_t{64} << 20U};

using whole_worker_handle =
    worker_handle::extend<caf::reacts_to<from_peer>, caf::reacts_to<run_finished>,
                          caf::reacts_to<worker_warning>, caf::reacts_to<worker_timer>>;

/// Carries out the effects of a `worker_core`, and supervises the sandbox actor.
class worker_actor : public whole_worker_handle::base {
 public:
  worker_actor(caf::actor_config& config, actor_owner* owner, peer_handle peer, worker_setup setup)
      : whole_worker_handle::base(config),
        owner_(owner),
        peer_(std::move(peer)),
        setup_(std::move(setup)),
        core_(setup_.options, clock().now()) {}

  behavior_type make_behavior() override {
    set_down_handler([this](const caf::down_msg& down) { restart_sandbox(down.reason); });
    start_sandbox();
    return {
        [this](stop_worker stop) { handle(stop); },
        [this](from_peer& message) { handle(std::move(message.event)); },
        [this](run_finished& finished) {
          runs_.erase(finished.run);
          handle(std::move(finished));
        },
        [this](worker_warning& warning) { carry_out(warning); },
        [this](const worker_timer& timer) { wake(timer); },
    };
  }

  void on_exit() override {
    for (const auto& run : runs_) *run.second = true;
    if (sandbox_) caf::anon_send_exit(sandbox_, caf::exit_reason::user_shutdown);
    sandbox_ = nullptr;
    peer_ = nullptr;
    setup_ = {};
  }

 private:
  void start_sandbox() {
    const auto start = setup_.sandbox_thread ? actor_start::on_own_thread : actor_start::at_once;
    sandbox_ = spawn_actor<sandbox_actor>(
        *owner_, {actor_kind::sandbox, on_failure::restart, start}, setup_.make_executor,
        sandbox_owner_handle(whole_worker_handle(this)));
    monitor(sandbox_);
  }

  void restart_sandbox(const caf::error& reason) {
    if (owner_->is_ending()) return;
    if (!restarts_.crashed({}, clock().now()))
      throw std::runtime_error("its sandbox keeps crashing: " + error_text(system(), reason));
    count_event(actor_kind::sandbox, actor_event::restarted);
    runs_.clear();
    start_sandbox();
    handle(sandbox_restarted{});
  }

  void wake(const worker_timer& timer) {
    if (!timer.due) {
      wake_queued_ = false;
    } else if (timer.due == armed_) {
      armed_.reset();
    } else {
      return;  // an earlier deadline has replaced it
    }
    handle(worker_deadline_passed{});
  }

  void handle(worker_event event) {
    const auto now = clock().now();
    if (!next_measurement_ || now >= *next_measurement_) {
      next_measurement_ = now + worker_measure_interval;
      step(setup_.measure_load ? setup_.measure_load() : unmeasured_load, now);
    }
    step(std::move(event), now);
    arm(now);
  }

  void step(worker_event event, messages::time_point now) {
    const auto wall =
        setup_.wall_clock
            ? setup_.wall_clock(now)
            : std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    for (auto& effect : core_.step(std::move(event), now, wall))
      std::visit([this](auto& what) { carry_out(what); }, effect);
  }

  /// A deadline in the past queues behind the mailbox, without waking the clock's thread.
  void arm(messages::time_point now) {
    const auto due = core_.next_deadline();
    if (!due) return;
    if (*due <= now) {
      if (!std::exchange(wake_queued_, true)) send(whole_worker_handle(this), worker_timer{});
    } else if (!armed_ || *due < *armed_) {
      armed_ = due;
      delayed_send(whole_worker_handle(this), *due - now, worker_timer{due});
    }
  }

  void carry_out(peer_command& command) { send(peer_, to_peer{std::move(command)}); }

  void carry_out(start_run& run) {
    const auto cancelled = std::make_shared<std::atomic<bool>>(false);
    runs_[run.run] = cancelled;
    send(sandbox_, sandbox_run{std::move(run), cancelled});
  }

  void carry_out(const cancel_run& cancel) {
    if (const auto run = runs_.extract(cancel.run)) *run.mapped() = true;
  }

  void carry_out(const worker_registered& registered) const {
    if (setup_.on_registered) setup_.on_registered(registered.session);
  }

  void carry_out(const worker_warning& warning) const {
    if (setup_.on_warning) setup_.on_warning(warning.text);
  }

  void carry_out(const worker_ended& ended) {
    if (setup_.on_end) setup_.on_end(ended);
    quit();
  }

  actor_owner* owner_;
  restart_policy restarts_{sandbox_restarts};
  peer_handle peer_;
  worker_setup setup_;
  worker_core core_;
  sandbox_handle sandbox_;
  std::map<run_number, std::shared_ptr<std::atomic<bool>>> runs_;  // their cancellation flags
  std::optional<messages::time_point> next_measurement_;
  std::optional<messages::time_point> armed_;
  bool wake_queued_ = false;
};

}  // namespace

worker_handle spawn_worker(actor_owner& owner, const peer_handle& peer, worker_setup setup) {
  if (const auto problem = check_options(setup.options); !problem.empty())
    throw std::invalid_argument(problem);
  const whole_worker_handle worker =
      spawn_actor<worker_actor>(owner, {actor_kind::worker}, &owner, peer, std::move(setup));
  caf::anon_send(peer, set_application{worker});
  return worker;
}

peer_options worker_peer_options(std::shared_ptr<const messages::identity> identity,
                                 const peer_entropy& entropy) {
  return {.identity = std::move(identity),
          .entropy = entropy,
          .forwards_publications = false,
          .content_item_max = worker_content_bytes_max,
          .content_cache_max = worker_content_bytes_max};
}

}  // namespace starling::actors
