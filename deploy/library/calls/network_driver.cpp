#include "deploy/library/calls/network_driver.hpp"

#include <condition_variable>
#include <map>
#include <mutex>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "actors/network/calls/call_coordinator.hpp"
#include "actors/network/calls/call_server.hpp"
#include "actors/network/calls/runtime/endpoint_driver.hpp"
#include "deploy/config/defaults.hpp"
#include "deploy/library/calls/network_settings.hpp"
#include "deploy/library/start_exchange_driver.hpp"
#include "deploy/library/whole_run.hpp"
#include "messages/threads/wait_limit.hpp"
#include "optimizers/core/machine/cores_driver.hpp"

namespace starling {

namespace {

/// The other hosts need no connection with each other, unless they have a membership.
void connect_to_coordinator_only(actors::plan& run) {
  auto hosts = run.options.hosts.list;
  if (!hosts.front().membership.empty()) return;
  for (std::size_t i = 1; i < hosts.size(); ++i) hosts[i].gateway = hosts.front().name;
  run.home = std::make_shared<const actors::residence>(hosts, run.home->here(), run.options.nodes,
                                                       run.graph->aggregators());
}

actors::endpoint_place network_place(network_options options) {
  deploy::apply_defaults(options.swarm, {.has_rounds = false});
  deploy::check_bounds(options.swarm);
  for (auto& text : deploy::check_network_settings(options.swarm, options.host.has_value())) {
    if (options.on_news) options.on_news({run_news::kind::warning, std::move(text)});
  }
  auto run = std::make_shared<actors::plan>();
  run->options.name = options.swarm.name;
  run->options.nodes = options.swarm.nodes;
  run->options.topology = topology::star{};
  run->options.rounds.quorum = options.swarm.rounds.quorum;
  run->options.hosts = options.swarm.hosts;
  if (!options.host) return {run};
  for (auto& host : run->options.hosts.list) {
    host.role = host_role::contributor;
    host.gateway.clear();
  }
  *run = actors::plan_without_data(run->options);
  auto settings = deploy::host_settings_for(*options.host, *run, options.on_news);
  connect_to_coordinator_only(*run);
  return {run, std::move(settings)};
}

network_reply reply_from(actors::call_message message) {
  if (message.kind == messages::call_kind::reply) {
    return {message.id, message.node, std::move(message.content)};
  }
  return {message.id, message.node, {}, std::string(message.content.text())};
}

}  // namespace

/// What the program's threads, the endpoint and the handlers share.
class network::state {
 public:
  state(const network_options& options, actors::call_handler handler) {
    const auto place = network_place(options);
    auto described = place.options();
    here = described.here;
    for (const auto& host : described.hosts.list) {
      first_nodes.push_back(first_nodes.back() + static_cast<std::uint32_t>(host.nodes));
    }
    reachable.resize(described.hosts.list.size());
    reachable[here] = true;
    handlers_ = std::make_unique<actors::handler_actors>(actors::handler_actors::options{
        first_nodes[here], described.hosts.list[here].nodes,
        options.threads > 0 ? options.threads : optimizers::usable_cores(),
        unless_stopped(std::move(handler)),
        [this](actors::call_message reply) { on_reply(std::move(reply)); },
        [this](const std::string& why) { on_failure(why); }});
    std::shared_ptr<actors::call_endpoint> core;
    if (here == 0) {
      core = std::make_shared<actors::call_coordinator>(std::move(described));
    } else {
      core = std::make_shared<actors::call_server>(std::move(described));
    }
    open(place, std::move(core));
  }

  template <class Condition>
  bool wait(std::unique_lock<std::mutex>& lock, timeout limit, Condition condition) {
    return changed_.wait_for(lock, messages::wait_limit(limit), condition);
  }

  [[nodiscard]] bool idle() const { return ended && (handling_ == 0 || has_lost_requests_); }

  /// Needs `idle`.
  void disconnect() {
    const std::lock_guard one_at_a_time(disconnecting_);
    std::unique_lock lock(mutex);
    const auto handlers = std::move(handlers_);
    const auto connection = std::move(endpoint);
    lock.unlock();
  }

  void append_nodes(std::size_t host, std::vector<std::uint32_t>& nodes) const {
    for (auto node = first_nodes[host]; node < first_nodes[host + 1]; ++node) nodes.push_back(node);
  }

  std::size_t here = 0;
  std::vector<std::uint32_t> first_nodes{0};  // by host, and the number of nodes

  std::mutex mutex;  // guards all below
  std::vector<bool> reachable;
  std::vector<network_reply> replies;
  std::map<std::uint64_t, std::uint32_t> unanswered;  // the node, by request
  std::uint64_t last_id = 0;
  bool started = false;
  bool stopping = false;
  std::optional<std::string> ended;  // with the error, or empty
  std::unique_ptr<actors::endpoint_driver> endpoint;

 private:
  void open(const actors::endpoint_place& place, std::shared_ptr<actors::call_endpoint> core) {
    std::unique_ptr<actors::endpoint_driver> opened;
    try {
      opened = std::make_unique<actors::endpoint_driver>(
          place, std::move(core), actors::host_activity::calls,
          [this](actors::call_effects& effects) { on_effects(effects); });
    } catch (...) {
      stop_waiting_for_endpoint(nullptr);
      throw;
    }
    stop_waiting_for_endpoint(std::move(opened));
  }

  void stop_waiting_for_endpoint(std::unique_ptr<actors::endpoint_driver> opened) {
    const std::lock_guard lock(mutex);
    endpoint = std::move(opened);
    if (!endpoint) ended.emplace();
    changed_.notify_all();
  }

  actors::call_handler unless_stopped(actors::call_handler handler) {
    return
        [this, handler = std::move(handler)](std::uint32_t node, const actors::payload& request) {
          {
            // A request may arrive before the endpoint's constructor has returned.
            std::unique_lock lock(mutex);
            changed_.wait(lock, [&] { return endpoint || ended; });
            if (stopping || ended) throw std::runtime_error("the network is closed");
          }
          return handler(node, request);
        };
  }

  void on_reply(actors::call_message reply) {
    const std::lock_guard lock(mutex);
    if (endpoint) endpoint->post(std::move(reply));
    if (--handling_ == 0 && ended) changed_.notify_all();
  }

  void on_effects(actors::call_effects& effects) {
    const std::lock_guard lock(mutex);
    if (ended) return;
    handling_ += effects.requests.size();
    for (auto& request : effects.requests) handlers_->post(std::move(request));
    for (auto& reply : effects.replies) {
      unanswered.erase(reply.id);
      replies.push_back(reply_from(std::move(reply)));
    }
    if (effects.reachable) reachable = *std::move(effects.reachable);
    started = started || effects.started;
    if (effects.ended) end_with(effects.ended->error);
    if (!effects.replies.empty() || effects.started || ended) changed_.notify_all();
  }

  void on_failure(const std::string& why) {
    const std::lock_guard lock(mutex);
    has_lost_requests_ = true;
    if (!ended) end_with(why);
    changed_.notify_all();
  }

  /// An actor that has failed leaves requests open.
  void end_with(const std::string& error) {
    ended = error;
    for (const auto& [id, node] : std::exchange(unanswered, {}))
      replies.push_back({id, node, {}, error.empty() ? "the network is closed" : error});
  }

  bool has_lost_requests_ = false;
  std::mutex disconnecting_;
  std::condition_variable changed_;
  std::size_t handling_ = 0;  // requests that the nodes here have not answered
  std::unique_ptr<actors::handler_actors> handlers_;
};

network::network(const network_options& options, actors::call_handler handler)
    : state_(std::make_unique<state>(options, std::move(handler))) {}

network::~network() {
  close();
}

std::size_t network::size() const {
  return state_->first_nodes.back();
}

std::vector<std::uint32_t> network::local_nodes() const {
  std::vector<std::uint32_t> nodes;
  state_->append_nodes(state_->here, nodes);
  return nodes;
}

bool network::is_coordinator() const {
  return state_->here == 0;
}

std::vector<std::uint32_t> network::nodes() const {
  const std::lock_guard lock(state_->mutex);
  std::vector<std::uint32_t> nodes;
  for (std::size_t host = 0; !state_->ended && host < state_->reachable.size(); ++host) {
    if (state_->reachable[host]) state_->append_nodes(host, nodes);
  }
  return nodes;
}

bool network::wait_until_started(timeout limit) {
  std::unique_lock lock(state_->mutex);
  if (!state_->wait(lock, limit, [&] { return state_->started || state_->ended; })) return false;
  if (state_->started) return true;
  throw std::runtime_error(state_->ended->empty() ? "the network is closed" : *state_->ended);
}

std::uint64_t network::send(std::uint32_t node, actors::payload request) {
  if (!is_coordinator()) throw std::runtime_error("only the first host sends requests");
  if (node >= size()) {
    throw std::invalid_argument("there is no node " + std::to_string(node) + " (accepted: 0 to " +
                                std::to_string(size() - 1) + ")");
  }
  if (request.size() > actors::payload_max) {
    throw std::invalid_argument("the request has " + std::to_string(request.size()) +
                                " bytes (accepted: at most 2 GiB)");
  }
  const std::lock_guard lock(state_->mutex);
  if (state_->stopping || state_->ended) throw std::runtime_error("the network is closed");
  const auto id = ++state_->last_id;
  state_->unanswered[id] = node;
  state_->endpoint->post({messages::call_kind::request, id, node, std::move(request)});
  return id;
}

std::vector<network_reply> network::receive(timeout limit) {
  std::unique_lock lock(state_->mutex);
  state_->wait(lock, limit, [&] { return !state_->replies.empty() || state_->ended; });
  return std::exchange(state_->replies, {});
}

bool network::wait_until_ended(timeout limit) {
  std::unique_lock lock(state_->mutex);
  if (!state_->wait(lock, limit, [&] { return state_->ended.has_value(); })) return false;
  if (!state_->ended->empty()) throw std::runtime_error(*state_->ended);
  return true;
}

void network::stop(const std::string& reason) {
  const std::lock_guard lock(state_->mutex);
  if (std::exchange(state_->stopping, true)) return;
  const auto text = actors::payload::of(reason.substr(0, actors::control_payload_max));
  state_->endpoint->post({messages::call_kind::close, 0, 0, text});
}

bool network::wait_until_idle(timeout limit) {
  std::unique_lock lock(state_->mutex);
  return state_->wait(lock, limit, [&] { return state_->idle(); });
}

void network::close() {
  stop();
  wait_until_idle(timeout::max());
  state_->disconnect();
}

}  // namespace starling
