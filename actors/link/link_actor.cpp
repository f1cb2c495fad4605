#include "actors/link/link_actor.hpp"

#include "actors/checkpoint/archive.hpp"
#include "messages/codec/encoded_size.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

link_actor::link_actor(caf::actor_config& config, std::unique_ptr<transports::link> link,
                       std::shared_ptr<const wiring> wires)
    : link_handle::base(config), link_(std::move(link)), wires_(std::move(wires)) {}

link_actor::behavior_type link_actor::make_behavior() {
  return {[this](messages::letter& what) { carry(what); }};
}

void link_actor::exchange(archive& a) {
  if (auto* emulated = dynamic_cast<transports::emulated_link*>(link_.get())) a(*emulated);
}

void link_actor::carry(messages::letter& what) {
  auto& counters = *wires_->shared->counters;
  const std::uint64_t size = messages::encoded_size(what);
  counters.bytes_sent.fetch_add(size, std::memory_order_relaxed);
  if (!wires_->hosts.empty() && !wires_->shared->lives_here(what.to)) {
    return pass(wires_->hosts[wires_->shared->home->host_of(what.to)], what, size);
  }
  pass(wires_->members->find(what.to), what, size);
}

template <class Handle>
void link_actor::pass(const Handle& to, messages::letter& what, std::uint64_t size) {
  // There is none where the swarm is being taken down.
  if (!to) return;
  if (!link_) return send(to, std::move(what));
  thread_local std::vector<messages::duration> arrivals;
  const auto now = clock().now();
  link_->carry({what.from, what.to, {size}}, now - wires_->shared->start, arrivals);
  // Without a sender, which even CAF's `delayed_anon_send` names. A letter on its way outlives the
  // member, and would leave the last reference to this link with the clock's thread: an actor that
  // ends there writes to the clock's own queue, and waits for ever if that is full.
  for (const auto delay : arrivals) {
    clock().schedule_message(now + delay, caf::actor_cast<caf::strong_actor_ptr>(to),
                             caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, what));
  }
}

}  // namespace starling::actors
