#include "deploy/experiments/bench/link/paired_host.hpp"

#include <chrono>
#include <span>
#include <utility>

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/spawn/spawn_actor.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/network/host/bulk/protocol_version.hpp"

namespace starling::deploy {

namespace {

using messages::node_id;

constexpr std::array names = {"a", "b"};

std::shared_ptr<const actors::own_identity> identity_of(std::size_t host,
                                                        const host_options& options) {
  std::array<std::byte, 32> seed{};
  seed.fill(static_cast<std::byte>(host + 1));
  messages::identity keys(messages::signing_seed{std::span<const std::byte, 32>(seed)},
                          messages::agreement_seed{std::span<const std::byte, 32>(seed)});
  messages::registration_terms terms;
  terms.roles = actors::roles_of(options);
  terms.capabilities = {"xchacha20-poly1305", std::string(actors::protocol_v2_capability)};
  if (messages::machine_has(messages::aead_suite::aes_256_gcm)) {
    terms.capabilities.emplace_back(messages::aes_capability);
  }
  terms.joined = messages::wall_time(std::chrono::hours(1));
  terms.swarm = "pair";
  auto said = messages::make_registration(keys, std::move(terms));
  return std::make_shared<const actors::own_identity>(
      actors::own_identity{std::move(keys), std::move(said)});
}

class no_strategy final : public optimizers::strategy {
 public:
  optimizers::proposal propose(messages::round_number /*round*/) override { return {}; }
  void adopt(const messages::combination& /*heard*/, messages::round_number /*round*/) override {}
  [[nodiscard]] optimizers::evaluation evaluate() const override { return {}; }
  [[nodiscard]] messages::tensor parameters() const override { return {}; }
};

std::shared_ptr<const actors::plan> plan_of(const paired_host_options& pair) {
  swarm_options o;
  o.name = "pair";
  o.nodes = names.size();
  o.topology = topology::mesh{};
  o.aggregation.rule = rule::mean{};
  o.hosts = pair.hosts;
  for (std::size_t i = 0; i < names.size(); ++i) {
    host_options host{names[i], pair.addresses[i]};
    host.peer = messages::to_hex(identity_of(i, host)->registration.id.value);
    o.hosts.list.push_back(std::move(host));
  }
  actors::plug_ins own;
  own.strategies = [](node_id) { return std::make_unique<no_strategy>(); };
  auto ready = actors::prepare(std::move(o), std::move(own));
  ready.run.home = std::make_shared<const actors::residence>(ready.run.options.hosts.list,
                                                             pair.here, names.size(), 0);
  ready.run.between_hosts = std::make_shared<actors::host_counters>();
  ready.run.presence = std::make_shared<actors::host_presence>(names.size());
  return std::make_shared<const actors::plan>(std::move(ready.run));
}

std::shared_ptr<actors::wiring> wires_of(const paired_host_options& pair) {
  auto wires = std::make_shared<actors::wiring>();
  wires->shared = plan_of(pair);
  wires->members = std::make_shared<actors::directory>(names.size());
  return wires;
}

std::shared_ptr<const actors::host_settings> settings_of(const paired_host_options& pair,
                                                         const actors::plan& shared) {
  auto own = std::make_shared<actors::host_settings>(pair.settings);
  if (!own->self) own->self = identity_of(pair.here, shared.options.hosts.list[pair.here]);
  return own;
}

node_id member_of(std::size_t host) {
  return node_id{static_cast<std::uint32_t>(host)};
}

class listening_member : public actors::member_handle::base {
 public:
  listening_member(caf::actor_config& config, std::function<void(messages::letter&)> hear)
      : actors::member_handle::base(config), hear_(std::move(hear)) {}

  behavior_type make_behavior() override {
    return {[this](messages::letter& what) { hear_(what); }, [](actors::wake_up) {},
            [](const actors::forgery&) {}};
  }

 private:
  std::function<void(messages::letter&)> hear_;
};

class starting_supervisor : public actors::supervisor_handle::base {
 public:
  starting_supervisor(caf::actor_config& config, std::function<void()> begin)
      : actors::supervisor_handle::base(config), begin_(std::move(begin)) {}

  behavior_type make_behavior() override {
    return {[](actors::spawn_swarm) {},
            [this](actors::start_swarm) {  // later ones only wake those who have begun
              if (const auto begin = std::exchange(begin_, nullptr)) begin();
            }};
  }

 private:
  std::function<void()> begin_;
};

}  // namespace

paired_host::paired_host(const paired_host_options& o, listener hear, std::function<void()> begun)
    : here_(o.here),
      runtime_(actors::host_scheduler(o.threads, o.hosts, o.settings), {"the host"}),
      wires_(wires_of(o)),
      settings_(settings_of(o, *wires_->shared)),
      member_(actors::spawn_actor<listening_member>(
          runtime_.owner(), {actors::actor_kind::node},
          [this, hear = std::move(hear)](messages::letter& what) { hear(what, *this); })),
      supervisor_(actors::spawn_actor<starting_supervisor>(
          runtime_.owner(), {actors::actor_kind::supervisor}, std::move(begun))) {
  wires_->members->replace(member_of(here_), member_);
  actors_.emplace(runtime_.system(), wires_, supervisor_, settings_);
  actors_->open();
}

paired_host::~paired_host() {
  actors_->finish(true);
  runtime_.end_actors();
  static_cast<void>(wires_->members->release());
}

void paired_host::say(messages::content what) const {
  const auto other = 1 - here_;
  caf::anon_send(wires_->hosts[other],
                 messages::letter{member_of(here_), member_of(other), std::move(what)});
}

const actors::host_counters& paired_host::counters() const {
  return *wires_->shared->between_hosts;
}

}  // namespace starling::deploy
