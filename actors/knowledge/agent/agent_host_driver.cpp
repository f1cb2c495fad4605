#include "actors/knowledge/agent/agent_host_driver.hpp"

#include <future>
#include <iostream>
#include <list>

#include <caf/send.hpp>

#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/knowledge/agent/agent_actor.hpp"
#include "actors/network/peer/host/peer_listener_driver.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "transports/memory/shm_driver.hpp"

namespace starling::knowledge {

namespace {

constexpr const char* before_first_attempt = "not connected yet";

void print_agent_warning(const std::string& line) {
  if (line.starts_with("warning: ")) std::cerr << "starling: " + line + '\n';
}

agent_error closed_agent_error() {
  return {fault::invalid, "the agent is closed"};
}

}  // namespace

struct agent_state::running {
  explicit running(const actors::peer_options& options) : runtime(system.owner(), {options}) {}
  running(const running&) = delete;
  running& operator=(const running&) = delete;
  ~running() {
    if (actor) caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
    runtime.stop();
  }

  /// For listeners, which end before the runtime does.
  auto acceptor() {
    return [this](std::unique_ptr<transports::channel> channel, const auto&... /*origin*/) {
      return runtime.accept(std::move(channel), {});
    };
  }

  /// The agent and its peer share one thread, so a message between them wakes nobody.
  actors::actor_runtime system{{.messages_per_turn = 64},
                               {"the agent", actors::escalation::end_process}};
  actors::peer_runtime runtime;
  agent_handle actor;
  std::unique_ptr<transports::listener> shared_memory;
  std::mutex listeners_mutex;
  std::list<actors::peer_listener> listeners;
};

agent_state::agent_state(const agent_options& options, bool is_coordinator)
    : log(options.log ? options.log : print_agent_warning),
      watchers(std::make_shared<graph_watchers>(log)) {
  auto setup = prepare_agent(options, is_coordinator);
  peer = std::move(setup.peer);
  embedders = setup.core.embedders;
  ticket = setup.ticket;
  const auto former = setup.core.replica.former_identity;
  id = peer.identity->id();
  has_folder = !options.folder.empty();
  if (peer.invitation) role = peer.invitation->role;
  if (is_coordinator) role = "coordinator";
  auto core = std::make_shared<agent_core>(std::move(setup.core), agent_clock_now());
  if (former)
    log("warning: the ticket has a new key, to which the entries of " +
        messages::to_hex(former->id().bytes()) +
        " have moved; unless it was banned, a renewal would keep the id");
  running_ = std::make_unique<running>(peer);
  running_->actor = spawn_agent(running_->system.owner(), running_->runtime.peer(), std::move(core),
                                {std::bind_front(&graph_watchers::publish, watchers), log});
  if (!is_coordinator || options.transport != agent_transport::shared_memory) return;
  auto listener =
      transports::listen_shm(transports::parse_endpoint(coordinator_shm_url(id)).value(),
                             running_->acceptor(), transports::http_channel_options());
  if (!listener) throw agent_error(fault::invalid, listener.error());
  running_->shared_memory = *std::move(listener);
}

agent_state::~agent_state() = default;

std::shared_lock<std::shared_mutex> agent_state::lock_open() {
  if (closed_) throw closed_agent_error();  // before the lock, so that `close` is not starved
  std::shared_lock lock(running_mutex_);
  if (!running_) throw closed_agent_error();
  return lock;
}

void agent_state::run(const std::function<void(agent_core&, actors::peer_time)>& function) {
  const auto lock = lock_open();
  std::exception_ptr thrown;
  const auto guarded = [&](agent_core& core, actors::peer_time now) {
    try {
      function(core, now);
    } catch (...) {
      thrown = std::current_exception();
    }
  };
  auto promise = std::make_shared<std::promise<void>>();
  auto done = promise->get_future();
  caf::anon_send(running_->actor,
                 agent_call{guarded, [promise = std::move(promise)] { promise->set_value(); }});
  try {
    done.get();
  } catch (const std::future_error&) {
    try {
      running_->system.owner().throw_if_failed();
    } catch (const std::exception& error) {
      throw agent_error(fault::storage, error.what() + std::string("; open its folder again"));
    }
    throw closed_agent_error();
  }
  if (thrown) std::rethrow_exception(thrown);
}

void agent_state::connect(const std::string& url, const agent_options& options) {
  const auto coordinator = messages::peer_id_of(peer.invitation.value().inviter);
  actors::connect_options dial{.urls = {url}, .authority = options.authority};
  dial.terms.expected = coordinator;
  dial.path = agent_channel_path;
  dial.shared_memory = options.transport == agent_transport::shared_memory;
  if (dial.shared_memory) dial.urls = {coordinator_shm_url(coordinator)};
  dial.on_report = [this, hints = dial.shared_memory](const actors::connect_report& report) {
    using kind = actors::connect_report::kind;
    std::unique_lock lock(status_mutex_);
    const bool is_repeated = report.what == kind::failed && report.text == status_.problem;
    const bool is_first = status_.problem == before_first_attempt;
    const bool is_banned = report.cause && report.cause->reason == actors::close_reason::banned;
    if (report.what != kind::polling)
      status_ = {true, report.what == kind::gave_up, report.text, is_banned};
    lock.unlock();
    if (hints && is_first && report.what == kind::failed) {
      return log(
          "warning: no coordinator answers over shared memory yet; it must run as this user "
          "on this machine, with the transport shm: " +
          report.text);
    }
    if (report.what == kind::joined) return log("connected to " + report.url);
    if (!is_repeated) log((report.what == kind::gave_up ? "warning: " : "") + report.text);
  };
  status_ = {true, false, before_first_attempt};
  try {
    running_->runtime.connect(std::move(dial));
  } catch (const std::runtime_error& problem) {
    throw agent_error(fault::invalid, problem.what());
  }
}

agent_state::connection_status agent_state::connection() const {
  const std::scoped_lock lock(status_mutex_);
  return status_;
}

std::string agent_state::listen(const std::string& address,
                                const std::filesystem::path& certificate,
                                const std::filesystem::path& tls_key) {
  const auto lock = lock_open();
  const std::scoped_lock listeners_lock(running_->listeners_mutex);
  try {
    return running_->listeners
        .emplace_back(address, actors::peer_listen_options{certificate, tls_key},
                      running_->acceptor(), agent_channel_path)
        .url();
  } catch (const std::exception& problem) {
    throw agent_error(fault::invalid, problem.what());
  }
}

transports::channel_events agent_state::accept(std::unique_ptr<transports::channel> channel) {
  const std::shared_lock lock(running_mutex_);
  if (!running_) return {};
  return running_->runtime.accept(std::move(channel), {});
}

void agent_state::close() {
  if (watchers->is_in_callback())
    throw agent_error(fault::invalid, "an agent cannot be closed from its own graph callback");
  const std::scoped_lock close_lock(close_mutex_);
  if (closed_) return;
  watchers->stop();
  try {
    const auto problem =
        call([](agent_core& core, actors::peer_time now) { return core.logs().seal(now.wall); });
    if (problem) log("warning: " + problem->message);
  } catch (const agent_error& problem) {
    log(std::string("warning: ") + problem.what());
  }
  closed_ = true;
  std::unique_lock lock(running_mutex_);
  const auto stopping = std::move(running_);
  lock.unlock();
}

}  // namespace starling::knowledge
