#include "actors/network/host/courier_actor.hpp"

#include <algorithm>
#include <utility>

#include "actors/network/host/caf/channel_binding_driver.hpp"
#include "actors/network/host/connector_driver.hpp"

namespace starling::actors {

namespace {

connection_id connection_of(const caf::actor_control_block* who) {
  return reinterpret_cast<std::uintptr_t>(who);
}

}  // namespace

courier_actor::courier_actor(caf::actor_config& config, std::size_t host,
                             std::shared_ptr<const wiring> wires, const host_settings& settings,
                             muster_handle muster, connector_handle connector)
    : courier_handle::base(config),
      actor_environment(std::move(wires)),
      listener_(std::min(host, wires_->shared->home->here())),
      muster_(std::move(muster)),
      connector_(std::move(connector)) {
  core_.emplace(courier_context{wires_->shared, settings, host, this},
                host < wires_->shared->home->here());
  set_down_handler([this](const caf::down_msg& what) {
    const auto which = connection_of(caf::actor_cast<caf::actor_control_block*>(what.source));
    if (connections_.erase(which) > 0) core_->closed(which);
  });
}

courier_actor::behavior_type courier_actor::make_behavior() {
  send(courier_handle(this), check_ban{});
  return {
      [this](messages::greeting& said) {
        core_->receive(adopt(current_sender()), std::move(said));
      },
      [this](messages::parcel& piece) {
        core_->receive(connection_of(current_sender().get()), std::move(piece));
      },
      [this](messages::credit more) {
        core_->receive(connection_of(current_sender().get()), more);
      },
      [this](const visitor& guest) { core_->visited(adopt(guest.from), guest.said); },
      [this](const reception_found& found) {
        core_->dialled(adopt(found.reception), found.reception && found.reception->node() == node(),
                       found.why);
      },
      [this](messages::letter& what) { core_->carry_out(std::move(what)); },
      [this](messages::notices& what) { core_->carry_out(std::move(what)); },
      [this](messages::posting& what) { core_->carry_out(std::move(what)); },
      [this](messages::call_frame& what) { core_->carry_out(std::move(what)); },
      [this](errand_under_way& what) { core_->carry_out(std::move(what)); },
      [this](host_found& what) { core_->carry_out(std::move(what)); },
      [this](list_in_transit& what) { core_->carry_out(std::move(what)); },
      [this](const tell_host& what) { core_->carry_out(what); },
      [this](const update_refused& what) { core_->carry_out(what); },
      [this](const list_disputed& what) { core_->carry_out(what); },
      [this](check_ban) { core_->wake(timer::tick); },
      [this](wake_up) { core_->wake(timer::connect); },
  };
}

void courier_actor::on_exit() {
  for (const auto& one : connections_) close(one.first, {});
  connections_.clear();
  core_.reset();
  wires_.reset();
  muster_ = nullptr;
  connector_ = nullptr;
}

connection_id courier_actor::adopt(const caf::strong_actor_ptr& who) {
  std::erase_if(connections_, [this](const auto& one) {
    if (core_->uses(one.first)) return false;
    demonitor(one.second->address());
    return true;
  });
  if (who && connections_.emplace(connection_of(who.get()), who).second) monitor(who->address());
  return connection_of(who.get());
}

void courier_actor::wake_after(messages::duration delay, timer which) {
  if (which == timer::tick) return delayed_send(courier_handle(this), delay, check_ban{});
  delayed_send(courier_handle(this), delay, wake_up{});
}

messages::agreement_seed courier_actor::fresh_seed() {
  return fresh_agreement_seed();
}

void courier_actor::dial(const actors::address& to) {
  send(connector_, connect_to{to});
}

void courier_actor::transmit(connection_id on, messages::host_frame what) {
  const auto found = connections_.find(on);
  if (found == connections_.end()) return;
  std::visit(
      [&](auto& one) {
        send(caf::actor_cast<remote_courier_handle>(found->second), std::move(one));
      },
      what);
}

/// Only a channel can be closed from here.
void courier_actor::close(connection_id which, messages::duration after) {
  const auto found = connections_.find(which);
  if (found == connections_.end() || found->second->node() != node()) return;
  if (after.count() == 0) return send_exit(found->second, caf::exit_reason::user_shutdown);
  clock().schedule_message(
      clock().now() + after, found->second,
      caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                caf::exit_msg{address(), caf::exit_reason::user_shutdown}));
}

std::string courier_actor::channel_binding(connection_id of) {
  const auto& process = connections_.at(of)->node();
  if (process != node()) return channel_binding_to(system(), process);
  const auto at = parse_address(wires_->shared->options.hosts.list[listener_].address);
  return at && at->channel && at->channel->kind == transports::channel_kind::shm ? "shm" : "";
}

void courier_actor::to_muster(courier_note note) {
  std::visit([this](auto& what) { send(muster_, std::move(what)); }, note);
}

void courier_actor::deliver(messages::letter what) {
  if (const auto to = wires_->members->find(what.to)) send(to, std::move(what));
}

}  // namespace starling::actors
