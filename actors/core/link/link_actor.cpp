#include "actors/core/link/link_actor.hpp"

#include <algorithm>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "messages/codec/encoded_size.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

namespace {

/// In a large swarm no receiver is in the cache. Loading many at once overlaps the waits.
void prefetch_mailbox(const member_handle& member) {
  if (!member) return;
  auto* control = caf::actor_cast<caf::actor_control_block*>(member);
  auto* actor = static_cast<caf::scheduled_actor*>(control->get());
  __builtin_prefetch(control, 1);
  __builtin_prefetch(actor);
  __builtin_prefetch(&actor->mailbox(), 1);
}

}  // namespace

link_actor::link_actor(caf::actor_config& config, std::unique_ptr<transports::link> link,
                       std::shared_ptr<const wiring> wires, batch_queue<messages::letter>* batch)
    : batch_link_handle::base(config),
      link_(std::move(link)),
      wires_(std::move(wires)),
      batch_(batch) {}

link_actor::behavior_type link_actor::make_behavior() {
  return {
      [this](messages::letter& what) { carry(what); },
      [this](wake_up) { carry_batch(); },
  };
}

void link_actor::exchange(archive& a) {
  if (auto* emulated = dynamic_cast<transports::emulated_link*>(link_.get())) a(*emulated);
}

void link_actor::carry(messages::letter& what) {
  auto& counters = *wires_->shared->counters;
  const std::uint64_t size = messages::encoded_size(what);
  counters.bytes_sent.fetch_add(size, std::memory_order_relaxed);
  if (const auto* host = host_of(what)) return pass(*host, what, size);
  pass(wires_->members->find(what.to), what, size);
}

/// Delivers in the order of the receivers, who then run in the order in which they lie in memory.
/// The letters to one receiver keep their order.
void link_actor::carry_batch() {
  auto blocks = batch_->take();
  std::vector<std::pair<std::uint32_t, messages::letter*>> by_receiver;
  std::uint64_t bytes = 0;
  for (auto& block : blocks) {
    for (auto& what : block) {
      bytes += messages::encoded_size(what);
      by_receiver.emplace_back(what.to.value, &what);
    }
  }
  wires_->shared->counters->bytes_sent.fetch_add(bytes, std::memory_order_relaxed);
  std::ranges::stable_sort(by_receiver, {}, [](const auto& entry) { return entry.first; });
  wires_->members->read([&](const std::vector<member_handle>& members) {
    constexpr std::size_t prefetch_distance = 8;
    for (std::size_t i = 0; i < by_receiver.size(); ++i) {
      const auto later = by_receiver[std::min(i + prefetch_distance, by_receiver.size() - 1)].first;
      if (later < members.size()) prefetch_mailbox(members[later]);
      auto& what = *by_receiver[i].second;
      if (const auto* host = host_of(what)) {
        send(*host, std::move(what));
      } else if (what.to.value < members.size()) {
        anon_send(members[what.to.value], std::move(what));
      }
    }
  });
}

const link_handle* link_actor::host_of(const messages::letter& what) const {
  if (wires_->hosts.empty() || wires_->shared->lives_here(what.to)) return nullptr;
  return &wires_->hosts[wires_->shared->home->host_of(what.to)];
}

template <class Handle>
void link_actor::pass(const Handle& to, messages::letter& what, std::uint64_t size) {
  // There is none where the swarm is being taken down.
  if (!to) return;
  if (!link_) return send(to, std::move(what));
  thread_local std::vector<messages::duration> arrivals;
  const auto now = clock().now();
  link_->carry({what.from, what.to, {size}},
               now - time_paused(*wires_->shared) - wires_->shared->start, arrivals);
  // Without a sender, which even CAF's `delayed_anon_send` names. A letter on its way outlives the
  // member, and would leave the last reference to this link with the clock's thread: an actor that
  // ends there writes to the clock's own queue, and waits for ever if that is full.
  for (const auto delay : arrivals) {
    clock().schedule_message(now + delay, caf::actor_cast<caf::strong_actor_ptr>(to),
                             caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, what));
  }
}

}  // namespace starling::actors
