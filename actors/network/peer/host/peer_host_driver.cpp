#include "actors/network/peer/host/peer_host_driver.hpp"

#include <atomic>
#include <list>

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/core/spawn/owned_actor.hpp"
#include "actors/core/spawn/runtime_driver.hpp"
#include "actors/network/peer/host/host_events_actor.hpp"
#include "actors/network/peer/host/host_inbox_driver.hpp"
#include "actors/network/peer/host/peer_listener_driver.hpp"
#include "actors/network/peer/runtime/peer_runtime_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors {

namespace {

/// A sender waits for the peer actor after this many bytes, so that its mailbox stays small.
constexpr std::size_t unconfirmed_bytes_max = std::size_t{2} << 20U;
constexpr std::size_t command_overhead = 256;
constexpr auto flush_timeout = std::chrono::seconds(5);

peer_options peer_options_of(const peer_host_options& host,
                             std::shared_ptr<const messages::identity> key) {
  peer_options options{
      .identity = std::move(key), .inviters = host.inviters, .allowed = host.allowed};
  options.silence_max = host.silence_max;
  options.content_item_max = host.content_item_max;
  options.content_cache_max = host.content_cache_max;
  if (!host.network.empty()) options.network = host.network;
  if (host.ticket.empty()) {
    if (!options.identity) options.identity = identity_from(fresh_entropy());
    return options;
  }
  if (options.identity)
    throw std::invalid_argument("a ticket holds a key: give no key_file with it");
  const auto ticket = parse_peer_ticket(host.ticket);
  if (!ticket) throw std::invalid_argument(ticket.error());
  use_ticket(options, *ticket);
  if (host.network.empty() || host.network == options.network) return options;
  throw std::invalid_argument("the ticket is for the network '" +
                              messages::printable(options.network) + "', not for '" +
                              messages::printable(host.network) + "'");
}

void require_topic(const std::string& topic) {
  if (is_peer_name(topic)) return;
  throw std::invalid_argument("a topic must have 1 to " + std::to_string(peer_name_max) +
                              " bytes and no control characters");
}

void require_size(const char* what, std::size_t size, std::size_t size_max) {
  if (size <= size_max) return;
  throw std::invalid_argument(std::string(what) + " may have at most " + std::to_string(size_max) +
                              " bytes, not " + std::to_string(size));
}

/// Says what to do if this host has dialed one that it has no ground to admit.
connect_report with_admission_advice(connect_report report, bool has_ticket) {
  const std::optional<close_cause> cause = report.cause;
  if (!cause || cause->by_remote || cause->reason != close_reason::not_admitted) return report;
  if (has_ticket) {
    report.text += ". Connect to the issuer, or use a ticket from the host at this URL";
  } else {
    report.text = "cannot join " + report.url +
                  ": this host has no ticket and does not know the other side. Give it a ticket "
                  "from that host; or, if that host admits it without one, give that host's id "
                  "as `expected`";
  }
  return report;
}

}  // namespace

struct basic_peer_host::state {
  state(peer_host_options host, std::shared_ptr<const messages::identity> key)
      : options(std::move(host)),
        peer(peer_options_of(options, std::move(key))),
        inbox(options),
        actors({}, {.name = "the peer host",
                    .escalates = escalation::end_process,
                    .on_failure = [this](actor_owner& /*owner*/) { inbox.close(); }}),
        runtime(actors.owner(),
                {peer,
                 options.ban_file,
                 [this](const std::string& text) { inbox.record(peer_warning{text}); },
                 {std::size_t{32} << 20U}}) {
    const auto record = [this](peer_event event) { inbox.record(std::move(event)); };
    caf::anon_send(runtime.peer(), set_application{spawn_event_receiver(actors.owner(), record)});
  }

  void require_open() const {
    actors.owner().throw_if_failed();
    if (closed) throw std::runtime_error("the host is closed");
  }

  void command(peer_command what) const {
    require_open();
    caf::anon_send(runtime.peer(), to_peer{std::move(what)});
  }

  /// Returns when the peer has handled all earlier commands.
  void synchronize() {
    caf::scoped_actor(actors.system())
        ->request(runtime.peer(), caf::infinite, read_peer_statistics{})
        .receive([](const peer_statistics&) {}, [](const caf::error&) {});
    forget_actor_system();
  }

  /// After `silence_max` it goes on, and the runtime closes a link whose backlog overflows.
  void make_room(std::optional<session_id> session, std::size_t size) {
    if ((unconfirmed_bytes += size + command_overhead) < unconfirmed_bytes_max) return;
    unconfirmed_bytes = 0;
    synchronize();
    constexpr auto interval = std::chrono::milliseconds(100);
    for (auto left = options.silence_max; left.count() > 0; left -= interval) {
      if (runtime.wait_for_room(session, interval)) return;
      if (options.while_waiting) options.while_waiting();
    }
  }

  const peer_host_options options;
  const peer_options peer;
  peer_inbox inbox;
  actor_runtime actors;
  peer_runtime runtime;
  std::mutex listeners_mutex;  ///< `close` holds it throughout.
  std::list<peer_listener> listeners;
  std::atomic<std::size_t> unconfirmed_bytes = 0;
  std::atomic<bool> closed = false;
};

basic_peer_host::basic_peer_host(peer_host_options options,
                                 std::shared_ptr<const messages::identity> key)
    : state_(std::make_unique<state>(std::move(options), std::move(key))) {}

basic_peer_host::~basic_peer_host() {
  close();
}

const messages::peer_id& basic_peer_host::id() const {
  return state_->peer.identity->id();
}

std::string basic_peer_host::listen(const std::string& address,
                                    const peer_listen_options& options) {
  const std::scoped_lock lock(state_->listeners_mutex);
  state_->require_open();
  const auto accept = [&runtime = state_->runtime](std::unique_ptr<transports::channel> channel,
                                                   const transports::channel_origin&) {
    return runtime.accept(std::move(channel), {});
  };
  return state_->listeners.emplace_back(address, options, accept).url();
}

peer_joined basic_peer_host::connect(const std::vector<std::string>& urls,
                                     const peer_connect_options& options) {
  state_->require_open();
  auto& inbox = state_->inbox;
  const auto progress = std::make_shared<peer_inbox::connect_progress>();
  const bool has_ticket = state_->peer.invitation.has_value();
  const auto connection = state_->runtime.connect(
      {.urls = urls,
       .authority = options.authority,
       .terms = {.expected = options.expected},
       .on_report = [&inbox, progress, has_ticket](const connect_report& report) {
         inbox.record(*progress, with_admission_advice(report, has_ticket));
       }});
  try {
    if (auto session = inbox.await_session(*progress, options.timeout)) return *std::move(session);
    state_->require_open();
    const auto last = inbox.read(*progress);
    if (last.gave_up) throw std::runtime_error(last.failure);
    throw peer_timeout(last.failure.empty() ? urls.front() + " does not answer in time"
                                            : last.failure);
  } catch (...) {
    state_->runtime.disconnect(connection);
    throw;
  }
}

std::string basic_peer_host::invite(const std::string& role, std::chrono::seconds valid_for) const {
  using namespace std::chrono;
  if (valid_for < seconds(1) || valid_for > years(100))
    throw std::invalid_argument("a ticket is valid for 1 second to 100 years");
  const ticket_terms terms{state_->peer.network, role,
                           ceil<seconds>(system_clock::now()) + valid_for};
  const auto ticket = issue_ticket(*state_->peer.identity, terms, fresh_entropy());
  if (!ticket) throw std::invalid_argument(ticket.error());
  return to_text(*ticket);
}

void basic_peer_host::ban(const messages::peer_id& peer, const std::string& reason) {
  if (peer == id()) throw std::invalid_argument("a host cannot ban itself");
  state_->command(ban_peer{peer, reason});
  state_->synchronize();
  state_->actors.owner().throw_if_failed();
  state_->inbox.await_departure(peer, flush_timeout);
}

std::vector<peer_joined> basic_peer_host::peers() const {
  return state_->inbox.sessions();
}

void basic_peer_host::send(session_id to, bytes payload) {
  require_size("a message", payload.size(), peer_message_max);
  state_->require_open();
  state_->make_room(to, payload.size());
  if (!state_->inbox.has_session(to))
    throw std::runtime_error("session " + std::to_string(to.value) + " is not open");
  state_->command(send_message{to, {payload.begin(), payload.end()}});
}

void basic_peer_host::send(const messages::peer_id& to, bytes payload) {
  state_->require_open();
  const auto session = state_->inbox.newest_session(to);
  if (!session)
    throw std::runtime_error("peer " + messages::to_hex(to.bytes()) + " is not connected");
  send(*session, payload);
}

void basic_peer_host::subscribe(const std::string& topic) {
  require_topic(topic);
  state_->command(subscribe_topic{topic});
}

void basic_peer_host::unsubscribe(const std::string& topic) {
  require_topic(topic);
  state_->command(unsubscribe_topic{topic});
}

void basic_peer_host::publish(const std::string& topic, bytes payload) {
  require_topic(topic);
  require_size("a publication", payload.size(), peer_message_max);
  state_->make_room(std::nullopt, payload.size());
  state_->command(publish_message{topic, messages::shared_bytes(payload)});
}

messages::content_id basic_peer_host::put(bytes content) {
  require_size("content (content_item_max)", content.size(), state_->peer.content_item_max.value);
  const auto id = content_id_of(content);
  state_->command(put_content{id, messages::shared_bytes(content), true});
  return id;
}

void basic_peer_host::release(const messages::content_id& id) {
  state_->command(unpin_content{id});
}

messages::shared_bytes basic_peer_host::get(const messages::content_id& id, timeout limit) {
  state_->require_open();
  auto& inbox = state_->inbox;
  const auto& peer = state_->runtime.peer();
  auto fetch = inbox.begin_fetch(id, [&] { caf::anon_send(peer, to_peer{fetch_content{id}}); });
  try {
    auto outcome = inbox.await_fetch(fetch, limit);
    if (outcome && *outcome) return **std::move(outcome);
    state_->require_open();
    const auto what = "content " + messages::to_hex(id.bytes());
    if (outcome) throw std::runtime_error(what + ": " + outcome->error());
    throw peer_timeout(what + " has not arrived in time");
  } catch (...) {
    inbox.end_fetch(id, std::move(fetch), [&] { caf::anon_send(peer, to_peer{cancel_fetch{id}}); });
    throw;
  }
}

std::optional<peer_event> basic_peer_host::next_event(timeout limit) {
  auto event = state_->inbox.next_event(limit);
  if (!event) state_->actors.owner().throw_if_failed();
  return event;
}

void basic_peer_host::close() {
  const std::scoped_lock lock(state_->listeners_mutex);
  if (state_->closed.exchange(true)) return;
  state_->synchronize();
  static_cast<void>(state_->runtime.wait_for_room(std::nullopt, flush_timeout));
  state_->runtime.stop();
  state_->listeners.clear();
  state_->inbox.close();
}

}  // namespace starling::actors
