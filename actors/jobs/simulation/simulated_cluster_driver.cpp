#include "actors/jobs/simulation/simulated_cluster_driver.hpp"

#include <numeric>
#include <span>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

#include "actors/jobs/simulation/simulated_jobs.hpp"

namespace starling::actors {

namespace {

constexpr std::chrono::milliseconds simulated_latency{10};
constexpr std::chrono::milliseconds simulated_redial_delay{500};
/// Some who crash are back within the scheduler's grace period, and some are not.
constexpr std::uint64_t simulated_downtime_ms_max = 6000;
/// A day of heartbeats would take long to simulate.
constexpr std::chrono::minutes simulated_expiry{10};

void kill_simulated(auto& handle) {
  if (handle != nullptr) caf::anon_send_exit(handle, caf::exit_reason::kill);
  handle = nullptr;
}

}  // namespace

simulated_cluster::simulated_cluster(const job_simulation_options& options,
                                     std::filesystem::path store, virtual_agenda& agenda,
                                     job_simulation_result& result)
    : options_(options),
      store_(std::move(store)),
      agenda_(agenda),
      result_(result),
      random_(messages::substream(options.seed, "cluster")),
      server_identity_(identity_from(entropy_from_seed(random_()))) {
  start_server();
  for (std::size_t index = 0; index < options.workers; ++index) {
    machines_.push_back({identity_from(entropy_from_seed(random_()))});
  }
  // The liars have the lowest indices, and the scheduler sees who connects first.
  std::vector<std::size_t> order(options.workers);
  std::iota(order.begin(), order.end(), std::size_t{0});
  random_.shuffle(std::span(order));
  for (const auto index : order) start_worker(index);
}

simulated_cluster::~simulated_cluster() {
  for (std::size_t index = 0; index < machines_.size(); ++index) stop_worker_process(index);
  stop_server();
  agenda_.deliver_messages();
}

void simulated_cluster::send(dispatcher_request request) const {
  if (server_is_up()) caf::anon_send(dispatcher_, to_dispatcher{std::move(request)});
}

bool simulated_cluster::crash_worker(std::size_t index) {
  if (machines_[index].worker == nullptr) return false;
  trace("crash", index);
  ++result_.crashes;
  stop_worker_process(index);
  agenda_.after(downtime(), [this, index] { start_worker(index); });
  return true;
}

bool simulated_cluster::disconnect_worker(std::size_t index) {
  if (machines_[index].link == nullptr) return false;
  ++result_.disconnects;
  caf::anon_send(machines_[index].link, cut_link{});
  return true;
}

bool simulated_cluster::crash_server(std::function<void()> on_restart) {
  if (!server_is_up()) return false;
  trace("restart", 0);
  ++result_.restarts;
  stop_server();
  agenda_.after(downtime(), [this, on_restart = std::move(on_restart)] {
    start_server();
    on_restart();
  });
  return true;
}

void simulated_cluster::trace(std::string_view event, std::uint64_t subject) {
  trace_.add(static_cast<std::uint64_t>(agenda_.now().time_since_epoch().count()));
  trace_.add(subject);
  trace_.add(std::as_bytes(std::span(event)));
}

void simulated_cluster::start_server() {
  const auto environment = simulated_environment();
  server_peer_ = spawn_peer(agenda_.owner(),
                            dispatcher_peer_options(server_identity_, entropy_from_seed(random_())),
                            environment);
  dispatcher_ = spawn_dispatcher(agenda_.owner(), server_peer_,
                                 {.store = {.file = store_},
                                  .scheduler = {.expire_after = simulated_expiry},
                                  .entropy = entropy_from_seed(random_()),
                                  .wall_clock = environment.wall_clock});
}

void simulated_cluster::stop_server() {
  for (const auto& one : machines_) {
    if (one.link != nullptr) caf::anon_send(one.link, cut_link{});
  }
  kill_simulated(dispatcher_);
  kill_simulated(server_peer_);
}

void simulated_cluster::start_worker(std::size_t index) {
  auto& one = machines_[index];
  const auto environment = simulated_environment();
  shard_executor executor = [this, index](const shard_work& work, const executor_hooks&) {
    return execute(index, work);
  };
  one.peer =
      spawn_peer(agenda_.owner(), worker_peer_options(one.identity, entropy_from_seed(random_())),
                 environment);
  one.worker = spawn_worker(agenda_.owner(), one.peer,
                            {.options = {.identity = one.identity,
                                         .instance = std::to_string(random_()),
                                         .name = "worker " + std::to_string(index),
                                         .capabilities = {simulated_capability}},
                             .make_executor = [executor] { return executor; },
                             .wall_clock = environment.wall_clock});
  dial(index);
}

void simulated_cluster::stop_worker_process(std::size_t index) {
  auto& one = machines_[index];
  if (one.link != nullptr) caf::anon_send(one.link, cut_link{});
  one.link = nullptr;
  one.session = {};
  kill_simulated(one.worker);
  kill_simulated(one.peer);
}

void simulated_cluster::dial(std::size_t index) {
  auto& one = machines_[index];
  if (one.worker == nullptr || one.link != nullptr) return;
  if (!server_is_up()) {
    agenda_.after(simulated_redial_delay, [this, index] { dial(index); });
    return;
  }
  const auto session = ++last_session_;
  one.session = session;
  one.link = spawn_memory_link(
      agenda_.owner(), {server_peer_, session, {job_worker_role}}, {one.peer, session, {"server"}},
      {.emulate = {.loss = options_.loss,
                   .duplicate = options_.loss,
                   .reorder = options_.loss,
                   .latency = simulated_latency,
                   .bandwidth_bits_per_second = options_.bits_per_second},
       .seed = random_(),
       .on_closed = [this, index, session](const close_cause&) { link_closed(index, session); }});
}

void simulated_cluster::link_closed(std::size_t index, session_id session) {
  if (machines_[index].session != session) return;
  trace("link closed", index);
  machines_[index].link = nullptr;
  agenda_.after(simulated_redial_delay, [this, index] { dial(index); });
}

shard_outcome simulated_cluster::execute(std::size_t index, const shard_work& work) {
  auto outcome = simulated_outcome(work);
  if (index < options_.liars && falsify(outcome, work, options_.lie_rate)) ++result_.lies;
  ++result_.executions;
  trace(outcome.result.output, index);
  return outcome;
}

messages::duration simulated_cluster::downtime() {
  return std::chrono::milliseconds(1 + random_.below(simulated_downtime_ms_max));
}

}  // namespace starling::actors
