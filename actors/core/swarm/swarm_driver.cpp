#include "actors/core/swarm/swarm_driver.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <functional>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include <sys/resource.h>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>

#include "actors/core/adversary/conspiracy_actor.hpp"
#include "actors/core/checkpoint/save_schedule.hpp"
#include "actors/core/device/device_actor.hpp"
#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/external/work_signal_driver.hpp"
#include "actors/core/jury/suspicion.hpp"
#include "actors/core/jury/thread_workers_driver.hpp"
#include "actors/core/plan/board_gateway.hpp"
#include "actors/core/plan/handover.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/reports/personal_figures.hpp"
#include "actors/core/reports/program_run.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/core/supervisor/crash_log.hpp"
#include "actors/core/supervisor/supervisor_actor.hpp"
#include "actors/core/swarm/growth.hpp"
#include "actors/core/swarm/monitor/monitor_actor.hpp"
#include "actors/core/swarm/virtual_run_driver.hpp"
#include "actors/core/swarm/wiring_driver.hpp"
#include "actors/core/task/member_figures.hpp"
#include "actors/system/process_memory_driver.hpp"
#include "optimizers/core/kernels/blas_threads_driver.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling::actors {

namespace {

using std::chrono::steady_clock;

std::uint64_t peak_rss_bytes() {
  if (const auto own = peak_resident_bytes("self"); own > 0) return own;
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return static_cast<std::uint64_t>(usage.ru_maxrss) * 1024;
}

std::size_t threads_of(const run_settings& settings) {
  return settings.threads > 0 ? settings.threads : optimizers::usable_cores();
}

/// An external member blocks its actor's thread during a call, and while it waits for its turn.
/// The actors that keep a host's connections alive must still find a thread.
std::size_t scheduler_threads(const run_settings& settings, const plan& run) {
  // A busy stage keeps its thread, and links must carry its activations meanwhile.
  if (run.split) return (settings.host ? run.nodes_here() : threads_of(settings)) + 2;
  // Its calls have threads of their own, and the coordinator may wait for the disk.
  if (run.search) return settings.host ? 3 : 1;
  if (!settings.host) return threads_of(settings);
  if (run.program) return threads_of(settings) + 2;  // a site and the centre compute for long
  if (!run.external) {                               // a long step blocks its thread, too
    const bool all_busy = run.nodes_here() >= threads_of(settings);
    return threads_of(settings) + (all_busy ? 1 : 0);
  }
  constexpr std::size_t blocked_nodes_max = 4096;
  constexpr std::size_t root_monitor_and_supervisor = 3;
  return threads_of(settings) + std::min(run.nodes_here(), blocked_nodes_max) +
         root_monitor_and_supervisor;
}

runtime_options scheduler_of(const run_settings& settings, const plan& run) {
  runtime_options scheduler{settings.virtual_time ? 0 : scheduler_threads(settings, run)};
  // Asynchronous nodes wait for nobody: each must let others have a turn, or it does all its
  // rounds before the next has begun.
  if (run.options.rounds.mode == round_mode::asynchronous) scheduler.messages_per_turn = 4;
  if (settings.host) {
    scheduler.add_remoting = [&](caf::actor_system_config& config) {
      modules().configure_host(config, run.options.hosts, *settings.host);
    };
  }
  return scheduler;
}

bool interrupted(const run_settings& settings) {
  return settings.interrupt != nullptr && settings.interrupt->load(std::memory_order_relaxed);
}

/// A stop waits for a round that it can save. External members have ended their calls by then.
bool may_stop(const plan& run) {
  auto* const pace = active_pace(run);
  return pace == nullptr || run.external || pace->may_stop(*run.live.gate);
}

/// After a failure the run ends as if interrupted, so that its checkpoint is written.
void run_really(const run_settings& settings, const std::future<run_result>& done,
                const wiring& wires, const work_signal& signal) {
  bool told = false;
  while (done.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) {
    const bool has_failed = wires.owner->has_failed() || signal.failure().has_happened();
    if (!told && (has_failed || (interrupted(settings) && may_stop(*wires.shared)))) {
      caf::anon_send(wires.monitor, interrupt_run{});
      told = true;
    }
  }
}

/// What the whole run took; on virtual time also what it was.
void take_measures(run_result& result, const plan& shared, steady_clock::time_point began) {
  if (shared.trace) {
    result.virtual_seconds = result.seconds;
    result.seconds = std::chrono::duration<double>(steady_clock::now() - began).count();
    result.trace_hash = shared.trace->hex();
  }
  result.samples_per_second =
      result.seconds > 0 ? static_cast<double>(result.samples) / result.seconds : 0;
  result.peak_rss_bytes = peak_rss_bytes();
}

std::shared_ptr<const plan> started_plan(plan description, const run_settings& settings,
                                         messages::time_point now) {
  if (settings.virtual_time && !description.trace)
    description.trace = std::make_unique<messages::content_hash>();
  description.live.pause = settings.pause;
  description.start = now - time_paused(description);
  if (description.live.earlier) description.start -= description.live.earlier->elapsed();
  if (settings.host) {
    const auto& hosts = description.options.hosts.list;

    if (!description.presence) description.presence = std::make_shared<host_presence>(hosts.size());
  }
  return std::make_shared<const plan>(std::move(description));
}

/// The figures of the saved model, whose personal layers are untrained, become metrics.
void report_personal_models(const plan& shared, run_result& result) {
  take_personal_figures(result);
  if (!shared.evaluate) return;
  const auto joint = shared.evaluate(result.model);
  result.metrics["joint_loss"] = joint.loss;
  if (!std::isnan(joint.accuracy)) result.metrics["joint_accuracy"] = joint.accuracy;
}

/// Completes the result while the other hosts can still cosign the record of it.
void conclude(run_result& result, const plan& shared, const run_settings& settings,
              host_connections* hosts) {
  const bool succeeded = result.succeeded();
  // Nobody writes to the books now.
  if (shared.personal && !result.model.empty()) result.personal = shared.personal(result.model);
  if (shared.personal_in_round && !result.personal.empty() && !std::isnan(result.loss))
    report_personal_models(shared, result);
  if (shared.train_alone && succeeded && !result.model.empty())
    shared.train_alone(shared, result, settings.interrupt);
  if (shared.books) result.reputation = mean_reputations(*shared.books, result.adversaries);
  if (settings.on_result) settings.on_result(result);
  if (hosts != nullptr) hosts->await_cosignatures(succeeded);
}

/// The application's actor system, with threads for the swarm; or else a system of the run's own.
class system_of_run {
 public:
  system_of_run(plan& run, const run_settings& settings) {
    if (settings.system == nullptr || settings.virtual_time || settings.host) {
      own_.emplace(scheduler_of(settings, run), owner_options{"the run"});
    } else {
      run.live.pool = pool_ =
          std::make_shared<worker_pool>(*settings.system, scheduler_threads(settings, run));
      guest_.emplace(*settings.system, owner_options{.name = "the run", .pool = pool_});
    }
  }
  ~system_of_run() {
    guest_.reset();
    if (pool_) pool_->stop();
  }
  system_of_run(const system_of_run&) = delete;
  system_of_run& operator=(const system_of_run&) = delete;

  [[nodiscard]] actor_owner& owner() const { return own_ ? own_->owner() : **guest_; }

 private:
  std::optional<actor_runtime> own_;
  std::shared_ptr<worker_pool> pool_;
  std::optional<scoped_owner> guest_;
};

/// The monitor's calls to the other hosts. The actors of the connections run, and may wake the
/// monitor, before the connections are complete. Its calls wait until then. Thread-safe.
class host_calls {
 public:
  void post(std::function<void(host_connections&)> call) {
    const std::scoped_lock lock(mutex_);
    if (hosts_ != nullptr) return call(*hosts_);
    waiting_.push_back(std::move(call));
  }

  void connect(host_connections& hosts) {
    const std::scoped_lock lock(mutex_);
    hosts_ = &hosts;
    for (const auto& call : std::exchange(waiting_, {})) call(hosts);
  }

 private:
  std::mutex mutex_;
  host_connections* hosts_ = nullptr;
  std::vector<std::function<void(host_connections&)>> waiting_;
};

/// What a run's actors refer to. On every way out they end first, and then the connections.
struct running_actors {
  explicit running_actors(std::shared_ptr<wiring> wired) : wires(std::move(wired)) {}
  running_actors(const running_actors&) = delete;
  running_actors& operator=(const running_actors&) = delete;
  ~running_actors() {
    if (hosts) hosts->dismiss();
    end();
  }

  void end() const {
    if (wires->shared->external) wires->shared->external->disconnect_actors();
    if (wires->shared->boards) wires->shared->boards->disconnect();
    take_down(*wires);
    if (wires->shared->device) wires->shared->device->disconnect();
    if (wires->shared->search) wires->shared->search->disconnect();
  }

  std::shared_ptr<wiring> wires;
  std::unique_ptr<host_connections> hosts;
  host_calls calls;
  std::promise<void> spawned;
};

/// Whether a larger swarm goes on. The members then leave their memory to it when they exit.
bool collect_legacies(const plan& ended) {
  auto* next = ended.live.gate->successor();
  if (next == nullptr || !next->history) return false;
  next->legacies.resize(ended.graph->members());
  next->collecting = true;
  return true;
}

void log_failed_legacies(const handover& next, crash_log& crashes) {
  for (std::uint32_t i = 0; i < next.legacies.size(); ++i) {
    if (const auto& failure = next.legacies[i].failure)
      crashes.add({i}, "it could not hand over its state: " + failure_text(failure));
  }
}

void connect_external_members(const wiring& wires, const run_settings& settings) {
  if (wires.shared->search && !settings.virtual_time) {
    const auto wake = [members = wires.members](messages::node_id whom) {
      if (const auto handle = members->find(whom)) caf::anon_send(handle, wake_up{});
    };
    wires.shared->search->connect(wake, settings.interrupt);
  }
  if (!wires.shared->external) return;
  external_members::wake_callback wake;
  if (!settings.virtual_time) {
    wake = [members = wires.members,
            monitor = wires.monitor](std::optional<messages::node_id> whom) {
      whom ? caf::anon_send(members->find(*whom), wake_up{}) : caf::anon_send(monitor, wake_up{});
    };
  }
  wires.shared->external->connect_actors(std::move(wake), settings.interrupt);
}

/// The result was complete before, and is worth more than the exception.
void warn_of_late_failure(const actor_owner& owner, run_result& result) try {
  owner.throw_if_failed();
} catch (...) {
  result.warn(run_cause::node_failed,
              "an actor failed after the last round: " + failure_text(std::current_exception()));
}

/// Throws if the device has failed. The result outlives the run, and is to hold none of its memory.
void leave_device(const device_queue& device, run_result& result) {
  device.model().throw_if_failed();
  result.model = messages::tensor(result.model.values());
}

/// The result; or the plan that has ended, where its successor goes on.
using stage_end = std::variant<run_result, std::shared_ptr<const plan>>;

void spawn_monitor(running_actors& run, const run_settings& settings,
                   checkpoint_callback on_checkpoint,
                   std::shared_ptr<std::promise<run_result>> outcome) {
  auto& wires = *run.wires;
  auto on_round = settings.on_round;
  refusal_callback on_refusal;
  std::function<void(host_message)> to_hosts;
  if (settings.host) {
    to_hosts = [&run](host_message message) {
      run.calls.post([message = std::move(message)](host_connections& hosts) mutable {
        hosts.send(std::move(message));
      });
    };
    // An honest stage passes poison on, so its update proves nothing against its host.
    if (!wires.shared->split) {
      on_refusal = [&run](const member_report& by) {
        run.calls.post([by](host_connections& hosts) { hosts.refused(by); });
      };
    }
    on_round = [&run, told = settings.on_round](const round_report& r) {
      run.calls.post([round = r.round](host_connections& hosts) { hosts.closed({round}); });
      if (told) told(r);
    };
  }
  // It waits for a device's evaluations and downloads.
  const bool may_block = wires.shared->device && !settings.virtual_time;
  wires.monitor = spawn_actor<monitor_actor>(
      *wires.owner,
      {actor_kind::monitor, on_failure::escalate,
       may_block ? actor_start::on_own_thread : actor_start::at_once},
      wires.shared, std::move(on_round), std::move(on_refusal), std::move(on_checkpoint),
      std::move(outcome), wires.batches, std::move(to_hosts));
}

stage_end run_actors(plan description, const run_settings& settings, const work_signal& signal,
                     steady_clock::time_point wall_start, crash_log& crashes) {
  std::optional<virtual_run> simulated;
  if (settings.virtual_time) simulated.emplace(description, settings);
  const system_of_run runtime(description, settings);
  auto& owner = runtime.owner();
  auto& system = owner.system();
  auto shared = started_plan(std::move(description), settings, system.clock().now());
  auto promise = std::make_shared<std::promise<run_result>>();
  auto done = promise->get_future();
  running_actors run(make_wiring(owner, shared, settings));
  const auto& wires = run.wires;
  const auto all_spawned = run.spawned.get_future();
  spawn_monitor(run, settings, simulated ? simulated->on_checkpoint() : settings.on_checkpoint,
                std::move(promise));
  if (shared->eavesdropper) {
    wires->conspiracy =
        spawn_actor<conspiracy_actor>(owner, {actor_kind::conspiracy, on_failure::restart}, shared,
                                      wires->members, wires->monitor);
  }
  connect_external_members(*wires, settings);
  if (shared->device && !simulated) spawn_device_actor(*wires);
  if (shared->boards) modules().spawn_radio_links(*wires);
  const supervisor_handle supervisor = spawn_actor<supervisor_actor>(
      owner, {actor_kind::supervisor}, std::shared_ptr<const wiring>(wires),
      [&] {
        if (settings.on_spawned) settings.on_spawned();
        run.spawned.set_value();
      },
      [&crashes](messages::node_id member, const std::string& why) { crashes.add(member, why); });
  caf::anon_send(supervisor, spawn_swarm{});
  if (settings.host) {
    // Nobody may be missing when the others' first letters come.
    while (all_spawned.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready)
      owner.throw_if_failed();
    run.hosts = modules().connect_hosts({system, wires, supervisor}, settings);
    run.calls.connect(*run.hosts);
    run.hosts->open();
  } else if (!simulated) {
    caf::anon_send(supervisor, start_swarm{});
  }

  if (simulated) {
    simulated->run({&system, wires, supervisor}, done);
  } else {
    run_really(settings, done, *wires, signal);
  }
  auto result = done.get();
  owner.throw_if_failed();
  signal.failure().rethrow_if_any();
  if (shared->device) leave_device(*shared->device, result);
  modules().after_run(*shared, result);
  if (collect_legacies(*shared)) {
    run.end();
    owner.throw_if_failed();
    signal.failure().rethrow_if_any();
    log_failed_legacies(*shared->live.gate->successor(), crashes);
    return shared;
  }
  if (run.hosts) run.hosts->leave(result);
  take_measures(result, *shared, wall_start);
  run.end();
  warn_of_late_failure(owner, result);
  if (shared->program) shared->program->complete(result);
  if (shared->search) shared->search->complete(result);
  crashes.explain(result, *shared);
  conclude(result, *shared, settings, run.hosts.get());
  return result;
}

/// Gives work some virtual time where the run needs it. Asynchronous peers would otherwise run all
/// their rounds before the first update of another arrives, and adversaries could not answer before
/// a quorum of the honest does.
void let_work_take_time(plan& run) {
  auto& o = run.options;
  const bool peers_race =
      o.rounds.mode == round_mode::asynchronous && run.graph->aggregators() == 0;
  const bool adversaries_race =
      o.rounds.mode == round_mode::synchronous && o.rounds.quorum < 1 && o.adversaries.count > 0;
  if (o.faults.work.count() > 0 || run.split || run.search || (!peers_race && !adversaries_race))
    return;
  run.only_implies_work = !o.emulates_delays();
  o.faults.work = std::max<std::chrono::microseconds>(std::chrono::milliseconds(10),
                                                      o.emulate.latency + o.emulate.jitter);
  o.faults.slow = 0;  // as the warning about it says
}

/// Threads that no node works on, for the micro-batches of those that there are.
void share_threads(plan& run, std::size_t threads) {
  const std::size_t micro_batches = std::visit(
      [](const auto& how) -> std::size_t {
        if constexpr (requires { how.work.micro_batches; }) return how.work.micro_batches;
        return 1;
      },
      run.options.strategy);
  if (threads == 0) threads = optimizers::usable_cores();
  const std::size_t each = threads / std::max<std::size_t>(1, run.nodes_here());
  if (micro_batches == 1 || run.split || each < 2) return;
  const auto workers = std::make_shared<thread_workers>(std::min(each, micro_batches));
  *run.learning_threads = [workers](std::size_t count, const auto& part) {
    workers->each(count, part);
  };
}

stage_end run_stage(plan description, const run_settings& settings,
                    steady_clock::time_point wall_start, crash_log& crashes) {
  if (settings.virtual_time) let_work_take_time(description);
  description.counters->last_root.store(nullptr);  // copies of a plan share their counters
  // Snapshots follow `checkpoint.every` alone.
  if (settings.on_checkpoint &&
      !(settings.virtual_time && description.options.checkpoint.every > 0))
    description.pace = pace_of(description, [] { return steady_clock::now(); });
  modules().before_run(description, settings);
  const auto threads = description.options.aggregation.threads;
  if (threads > 1) description.workers = std::make_shared<thread_workers>(threads);
  share_threads(description, settings.threads);
  auto with_topics = settings;
  work_signal signal(description, with_topics);
  if (description.boards && settings.host) {
    description.boards->share_progress(
        modules().open_topics(with_topics),
        description.options.hosts.list[description.home->here()].name);
  }
  if (description.external) {
    description.external->begin(settings.virtual_time ? 1 : threads_of(settings), description.work);
  }
  return run_actors(std::move(description), with_topics, signal, wall_start, crashes);
}

}  // namespace

run_result run_in_process(plan description, const run_settings& settings) {
  const optimizers::single_blas_thread limit(optimizers::single_blas_thread::span::run);
  const auto wall_start = steady_clock::now();
  if (settings.on_model) {
    description.on_round_model = [&settings, first = description.on_round_model](
                                     std::uint64_t round, const messages::tensor& model) {
      if (first) first(round, model);
      settings.on_model(round, model);
    };
  }
  for (crash_log crashes;;) {
    auto end = run_stage(std::move(description), settings, wall_start, crashes);
    if (auto* result = std::get_if<run_result>(&end)) return std::move(*result);
    const plan& ended = *std::get<std::shared_ptr<const plan>>(end);
    auto& successor = *ended.live.gate->successor();
    take_over(ended, successor);
    if (settings.on_growth) settings.on_growth(successor.next);
    description = std::move(successor.next.run);
  }
}

}  // namespace starling::actors
