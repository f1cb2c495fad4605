#include "actors/network/host/host_driver.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <thread>
#include <utility>

#include <sys/resource.h>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/io/middleman.hpp>
#include <caf/openssl/manager.hpp>
#include <caf/send.hpp>

#include "actors/audit/audit_log_driver.hpp"
#include "actors/core/resources/page_advice_driver.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/network/host/caf/caf_port_driver.hpp"
#include "actors/network/host/caf/tls_failures_driver.hpp"
#include "actors/network/host/caf/tls_guard_driver.hpp"
#include "actors/network/host/channel_actor.hpp"
#include "actors/network/host/connector_driver.hpp"
#include "actors/network/host/courier_actor.hpp"
#include "actors/network/host/guests/seat.hpp"
#include "actors/network/host/muster_actor.hpp"
#include "actors/network/host/notice_actor.hpp"
#include "actors/network/host/reception_actor.hpp"
#include "actors/network/host/wire/address.hpp"
#include "actors/network/membership/membership_actor.hpp"
#include "transports/ip/datagram_port_driver.hpp"
#include "transports/ip/io_thread_driver.hpp"

namespace starling::actors {

namespace {

address listening_address(const plan& shared, const host_settings& settings) {
  const auto& listed = shared.options.hosts.list[shared.home->here()].address;
  return *parse_address(settings.listen.empty() ? listed : settings.listen);
}

/// Strangers get half of the descriptors that this process may have, and the run the rest.
std::size_t connections_max() {
  constexpr rlim_t most = 4096;
  rlimit descriptors{};
  if (::getrlimit(RLIMIT_NOFILE, &descriptors) != 0) return most;
  return std::min(most, descriptors.rlim_cur / 2);
}

transports::channel_options channel_options_of(const std::shared_ptr<const host_settings>& owner,
                                               const plan& shared) {
  const auto& settings = *owner;
  const auto& hosts = shared.options.hosts;
  transports::channel_options o;
  // The keys belong to the identity, and live as long.
  o.identity = {settings.self, &settings.self->keys};
  // A channel may outlive the run, and must not keep the program's callback alive that long.
  o.on_path = [list = hosts.list, weak = std::weak_ptr(owner), counters = shared.between_hosts](
                  const transports::endpoint& to, transports::nat_path path) {
    count(counters->paths[static_cast<std::size_t>(path)]);
    const auto alive = weak.lock();
    if (!alive || !alive->on_news) return;
    for (const auto& host : list) {
      if (to.path.ends_with(host.peer)) alive->on_news(host.name, to_string(path));
    }
  };
  o.on_tls_failure = [log = tls_failure_log(owner, shared)](const std::string& why) {
    if (connection_failure::of_attempt(why).why == connection_failure::certificate)
      log("", "a TLS certificate is rejected: " + why);
  };
  o.silence_max = hosts.silence_max;
  o.policy = hosts.policy;
  o.ask_gateway = hosts.ask_gateway;
  o.channels_max = connections_max();
  o.tls.authority = settings.authority.string();
  o.tls.certificate = settings.certificate.string();
  o.tls.key = settings.key.string();
  return o;
}

constexpr int listen_again_max = 40;
constexpr auto listen_again_after = std::chrono::milliseconds(50);

template <class Listening>
bool is_in_use(const Listening& tried) {
  return !tried && tried.error().find("in use") != std::string::npos;
}

/// A channel ends with its courier or the reception, once it has sent their last frames.
void end_connections(actor_owner& owner) {
  owner.ask_to_end(actor_kind::channel);
}

std::string cannot_listen(const std::string& at, const std::string& why) {
  return at + " cannot be listened on: " + why;
}

}  // namespace

void configure_host(caf::actor_system_config& config, const hosts_options& hosts,
                    const host_settings& settings) {
  config.load<caf::io::middleman>();
  config.add_message_type<messages::greeting>("greeting");
  config.add_message_type<messages::parcel>("parcel");
  config.add_message_type<messages::credit>("credit");
  config.set("middleman.heartbeat-interval", caf::timespan(hosts.heartbeat));
  config.set("middleman.connection-timeout", caf::timespan(hosts.silence_max));
  // Who reads a message makes it, too: to hand it to a worker costs a copy and a wake-up.
  config.set("middleman.workers", std::size_t{0});
  if (!settings.tls()) return;
  config.load<caf::openssl::manager>();
  config.openssl_certificate = settings.certificate.string();
  config.openssl_key = settings.key.string();
  config.openssl_cafile = settings.authority.string();
}

runtime_options host_scheduler(std::size_t threads, const hosts_options& hosts,
                               const host_settings& settings) {
  return {.threads = threads,
          .add_remoting = [&](auto& config) { configure_host(config, hosts, settings); }};
}

host_actors::host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
                         const supervisor_handle& supervisor,
                         std::shared_ptr<const host_settings> settings)
    : host_actors(system, wires, settings, [&](actor_owner& owner, auto over) -> muster_handle {
        return spawn_actor<muster_actor>(
            owner, {actor_kind::muster}, muster_of(*wires->shared, settings->absent),
            std::shared_ptr<const wiring>(wires), supervisor, std::move(over), *settings);
      }) {}

host_actors::host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
                         std::shared_ptr<const host_settings> settings, notice_exchange what)
    : host_actors(
          system, wires, std::move(settings), [&](actor_owner& owner, auto over) -> muster_handle {
            return spawn_actor<notice_actor>(owner, {actor_kind::notice}, std::move(what),
                                             std::shared_ptr<const wiring>(wires), std::move(over));
          }) {}

host_actors::host_actors(caf::actor_system& system, const std::shared_ptr<wiring>& wires,
                         std::shared_ptr<const host_settings> settings,
                         const muster_maker& make_muster)
    : system_(system),
      wires_(wires),
      settings_(std::move(settings)),
      owner_(system, {.name = "the host", .parent = wires->owner, .on_failure = end_connections}) {
  const auto& shared = *wires->shared;
  if (settings_->tls())
    guard_tls(shared.between_hosts, shared.home->hosts(), tls_failure_log(settings_, shared));
  const auto here = shared.home->here();
  messages::tensor_pool().advise(huge_page_advice());
  auto over = std::make_shared<std::promise<farewell>>();
  over_ = over->get_future();
  const std::shared_ptr<const wiring> wired = wires;
  muster_ = make_muster(*owner_, std::move(over));
  if (settings_->audit) {
    settings_->audit->attach([to = muster_](std::size_t host, std::vector<std::uint8_t> message) {
      caf::anon_send(to, posting_wanted{std::string(cosign_topic), std::move(message), host});
    });
  }
  connector_ =
      spawn_actor<connector_driver>(*owner_, {actor_kind::connector}, &*owner_, settings_->tls(),
                                    channel_options_of(settings_, shared), wires->shared);
  wires->hosts.resize(shared.options.hosts.list.size());
  for (std::size_t i = 0; i < wires->hosts.size(); ++i) {
    if (!shared.home->speaks_with(i)) continue;

    wires->hosts[i] = spawn_actor<courier_actor>(*owner_, {actor_kind::courier}, i, wired,
                                                 *settings_, muster_, connector_);
  }
  reception_ = spawn_actor<reception_actor>(*owner_, {actor_kind::reception}, wired);
  if (!shared.options.hosts.list.front().membership.empty()) {
    const auto& listed = shared.options.hosts.list[here].address;
    membership_ =
        spawn_actor<membership_actor>(*owner_, {actor_kind::membership}, wired, settings_->self,
                                      settings_->listen.empty() ? listed : settings_->listen,
                                      settings_->on_news, datagrams_waiting_);
  }
}

host_actors::~host_actors() {
  dismiss();
  owner_->wait_for_actors();
}

void host_actors::open() {
  // Not before all are known to each other: the muster answers through the courier it hears from.
  for (const auto& courier : wires_->hosts) {
    if (courier) caf::anon_send(caf::actor_cast<courier_handle>(courier), wake_up{});
  }
  if (membership_) open_membership();
  const auto& own = wires_->shared->options.hosts.list[wires_->shared->home->here()];
  if (own.address.empty() && settings_->listen.empty()) {
    return caf::anon_send(muster_, wake_up{});  // a guest, who connects to the others
  }
  const auto at = listening_address(*wires_->shared, *settings_);
  if (at.channel) return listen(*at.channel);
  auto listening = listen_for_caf(system_, at, reception_, settings_->tls(), connections_max());
  if (!listening) {
    throw std::runtime_error(
        cannot_listen(at.host + ":" + std::to_string(at.port), listening.error()));
  }
  listener_ = *std::move(listening);
  transports::endpoint where;
  where.host = at.host;
  tell_shadow(where);
  caf::anon_send(muster_, wake_up{});
}

/// Says where its own name has misled this host, and what it does about it.
void host_actors::tell_shadow(const transports::endpoint& at) const {
  for (const auto& part : at.parts) tell_shadow(part);
  if (at.kind == transports::channel_kind::nat || at.kind == transports::channel_kind::shm) return;
  const auto found = transports::shadowed_by(at);
  if (found.empty() || !settings_->on_news) return;
  const auto& own = wires_->shared->options.hosts.list[wires_->shared->home->here()].name;
  settings_->on_news(own, at.host + " is " + found + " here, where no other machine comes: it " +
                              "listens at all addresses (--listen names another)");
}

void host_actors::open_membership() {
  const auto& shared = *wires_->shared;
  const auto& hosts = shared.options.hosts;
  const auto at = *parse_datagram_address(hosts.list[shared.home->here()].membership);
  auto hear = [to = membership_, waiting = datagrams_waiting_, counters = shared.between_hosts](
                  std::vector<std::byte> bytes, std::string from) {
    if (*waiting >= datagrams_waiting_max) {
      return count(
          counters
              ->datagrams_refused[static_cast<std::size_t>(datagram_refusal::too_many_at_once)]);
    }
    ++*waiting;
    caf::anon_send(to, datagram_heard{std::move(bytes), std::move(from)});
  };
  std::optional<transports::endpoint> group;
  if (!hosts.beacon.empty()) group = *parse_datagram_address(hosts.beacon);
  auto port = transports::datagram_port::open(at, std::move(hear), group);
  if (!port)
    throw std::runtime_error(
        cannot_listen(hosts.list[shared.home->here()].membership, port.error()));
  caf::anon_send(membership_,
                 membership_begins{std::shared_ptr<transports::datagram_port>(*std::move(port))});
}

void host_actors::listen(const transports::endpoint& at) {
  auto accept = [this](std::unique_ptr<transports::channel> guest) {
    auto gate = std::make_shared<channel_gate>();
    gate->channel = guest.get();
    const channel_handle stands =
        spawn_actor<channel_actor>(*owner_, {actor_kind::channel, on_failure::restart}, reception_,
                                   std::move(guest), gate, wires_->shared);
    return events_of(stands, std::move(gate));
  };
  const auto options = channel_options_of(settings_, *wires_->shared);
  auto listening = transports::listen(at, accept, options);
  // A channel over which hosts have just agreed on their data may hold the port a moment longer.
  for (int i = 0; i < listen_again_max && is_in_use(listening); ++i) {
    std::this_thread::sleep_for(listen_again_after);
    listening = transports::listen(at, accept, options);
  }
  if (!listening) throw std::runtime_error(cannot_listen(to_string(at), listening.error()));
  listener_ = *std::move(listening);
  tell_shadow(at);
  caf::anon_send(muster_, wake_up{});
}

void host_actors::closed(messages::round_number round) {
  if (listener_) wires_->shared->between_hosts->turned_away = listener_->refused();
  auto& totals = *wires_->shared->between_hosts;
  count(totals.rounds_closed);
  note_slowest_host(totals, round.value);
  if (const auto& updates = wires_->shared->counters->updates)
    note_lagging_host(totals, *updates, round.value);
  caf::anon_send(muster_, round_passed{round});
}

void host_actors::publish(std::string topic, std::vector<std::uint8_t> content) {
  caf::anon_send(muster_, posting_wanted{std::move(topic), std::move(content)});
}

void host_actors::send(host_message message) {
  caf::anon_send(muster_, posting_wanted{std::string(agreement_topic), std::move(message.bytes),
                                         message.to, std::move(message.state)});
}

void host_actors::refused(const member_report& by) {
  for (auto& [host, order] : orders_about(by, *wires_->shared, *settings_))
    send_order(*wires_, host, std::move(order));
}

farewell host_actors::finish(bool leaving, std::vector<std::uint8_t> result) {
  auto left = wait_for_others(leaving, std::move(result));
  dismiss();
  return left;
}

farewell host_actors::wait_for_others(bool leaving, std::vector<std::uint8_t> result) {
  caf::anon_send(muster_, swarm_done{leaving, std::move(result)});
  while (over_.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) {
    if (owner_->has_failed()) return {};
  }
  return over_.get();
}

void host_actors::await_cosignatures(bool patient) {
  if (!settings_->audit) return;
  const auto patience = wires_->shared->options.hosts.finish_within;
  constexpr std::chrono::microseconds brief = std::chrono::seconds(1);
  settings_->audit->settle(patient ? patience : std::min(patience, brief), patient);
}

void host_actors::dismiss() {
  if (std::exchange(is_dismissed_, true)) return;
  if (settings_->audit) settings_->audit->attach(nullptr);
  if (membership_) caf::anon_send(membership_, membership_ends{});
  listener_.reset();
  end_handshakes();
  end_connections(*owner_);
  messages::tensor_pool().resize(messages::block_pool::default_bytes_max);
}

}  // namespace starling::actors
