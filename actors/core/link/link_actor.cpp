#include "actors/core/link/link_actor.hpp"

#include <algorithm>
#include <array>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/link/receiver_turns_actor.hpp"
#include "actors/core/plan/run_clock_actor.hpp"
#include "actors/core/spawn/spawn_actor.hpp"
#include "messages/codec/encoded_size.hpp"
#include "messages/types/tensor_prefetch.hpp"
#include "transports/emulation/emulated_link.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t receivers_per_group = 8;

caf::scheduled_actor& actor_of(const member_handle& member) {
  // NOLINTNEXTLINE(*-static-cast-downcast): every member is one
  return *static_cast<caf::scheduled_actor*>(caf::actor_cast<caf::abstract_actor*>(member));
}

/// In a large swarm no receiver is in the cache. Loading many at once overlaps the waits.
void prefetch_mailbox(const member_handle& member) {
  if (!member) return;
  auto* control = caf::actor_cast<caf::actor_control_block*>(member);
  auto* actor = &actor_of(member);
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

batch_link_handle spawn_link(const std::shared_ptr<const wiring>& wires,
                             std::unique_ptr<transports::link> link,
                             batch_queue<messages::letter>* batch) {
  return spawn_actor<link_actor>(
      *wires->owner, {actor_kind::link, on_failure::escalate, actor_start::with_first_message},
      std::move(link), wires, batch);
}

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

void link_actor::carry_batch() {
  auto blocks = batch_->take();
  std::vector<addressed_letter> due;
  const auto add = [&due](auto& letters) {
    for (auto& what : letters) due.emplace_back(what.to.value, &what);
  };
  if (!wires_->batches->links_resume_receivers) {
    std::ranges::for_each(blocks, add);
    return deliver(due, nullptr);
  }
  // The oldest round first: nodes that run ahead only fill the memory with their messages.
  for (auto& block : blocks) {
    for (auto& what : std::exchange(block, {})) {
      const auto round = std::visit([](const auto& message) { return message.round; }, what.what);
      by_round_[round].push_back(std::move(what));
    }
  }
  if (by_round_.empty()) return;
  auto oldest = by_round_.extract(by_round_.begin());
  add(oldest.mapped());
  receiver_turns turns(*context(), caf::actor_cast<caf::abstract_actor*>(wires_->monitor));
  deliver(due, &turns);
  turns.resume_monitor();
  if (!by_round_.empty() && mailbox().empty()) send(batch_link_handle(this), wake_up{});
}

/// Delivers in the order of the receivers, who then run in the order in which they lie in memory.
/// The letters to one receiver keep their order.
void link_actor::deliver(std::vector<addressed_letter>& due, receiver_turns* turns) {
  batch_->count_as_handled(due.size());
  std::uint64_t bytes = 0;
  for (const auto& entry : due) bytes += messages::encoded_size(*entry.second);
  wires_->shared->counters->bytes_sent.fetch_add(bytes, std::memory_order_relaxed);
  std::ranges::stable_sort(due, {}, [](const auto& entry) { return entry.first; });
  if (turns != nullptr) return run_receivers(due, *turns);
  for (std::size_t first = 0; first < due.size(); first += receivers_per_group) {
    wires_->members->read([&](const std::vector<member_handle>& members) {
      for (auto i = first; i < std::min(first + receivers_per_group, due.size()); ++i) {
        const auto later = due[std::min(i + receivers_per_group, due.size() - 1)].first;
        if (later < members.size()) prefetch_mailbox(members[later]);
        auto& what = *due[i].second;
        if (const auto* update = std::get_if<messages::model_update>(&what.what))
          prefetch_storage(update->parameters);
        if (const auto* host = host_of(what)) {
          send(*host, std::move(what));
        } else if (what.to.value < members.size() && members[what.to.value]) {
          members[what.to.value]->eq_impl(caf::make_message_id(), nullptr, nullptr,
                                          std::move(what));
        }
      }
    });
  }
}

/// The actors of the next group are loaded while those of this one run.
void link_actor::run_receivers(std::span<const addressed_letter> due, receiver_turns& turns) {
  const auto& nodes = wires_->batches->receivers;
  std::array<member_handle, receivers_per_group> receivers;
  for (std::size_t first = 0; first < due.size(); first += receivers_per_group) {
    const auto size = std::min(receivers_per_group, due.size() - first);
    wires_->members->read([&](const std::vector<member_handle>& members) {
      for (std::size_t i = 0; i < size; ++i) {
        const auto to = due[first + i].first;
        receivers[i] = to < members.size() ? members[to] : member_handle();
      }
      for (auto i = first + receivers_per_group;
           i < std::min(first + 2 * receivers_per_group, due.size()); ++i) {
        if (due[i].first < members.size()) nodes.prefetch_actor(members[due[i].first]);
        __builtin_prefetch(due[i].second);
      }
    });
    for (std::size_t i = 0; i < size; ++i) {
      if (const auto* update = std::get_if<messages::model_update>(&due[first + i].second->what))
        prefetch_storage(update->parameters);
    }
    for (std::size_t i = 0; i < size; ++i) {
      if (!receivers[i]) continue;
      auto what = std::move(*due[first + i].second);
      if (!nodes.hear_if_idle(receivers[i], what, turns))
        receivers[i]->eq_impl(caf::make_message_id(), nullptr, &turns, std::move(what));
    }
  }
}

/// Gives way to the other links after each round.
caf::resumable::resume_result link_actor::resume(caf::execution_unit* worker,
                                                 std::size_t messages_max) {
  const bool takes_turns = batch_ != nullptr && wires_ && wires_->batches->links_resume_receivers;
  return batch_link_handle::base::resume(worker, takes_turns ? 1 : messages_max);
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
  const auto elapsed = now - time_paused(*wires_->shared) - wires_->shared->start;
  transfers_.carry(*link_, what, {size}, elapsed, wires_->shared->emulated_work.get(), arrivals);
  // Without a sender, which even CAF's `delayed_anon_send` names. A letter on its way outlives the
  // member, and would leave the last reference to this link with the clock's thread: an actor that
  // ends there writes to the clock's own queue, and waits for ever if that is full.
  for (const auto delay : arrivals) {
    clock().schedule_message(now + delay, caf::actor_cast<caf::strong_actor_ptr>(to),
                             caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, what));
  }
}

}  // namespace starling::actors
