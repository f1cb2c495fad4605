#include "actors/jobs/scheduler/assignments.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/pools.hpp"

namespace starling::actors::scheduling {

namespace {

/// The time before a theft doubles so often, so that workers on slow links get to start a shard.
constexpr std::uint32_t steal_doublings_max = 6;

auto assignment_of(auto& part, const peer_id& worker) {
  return std::ranges::find(
      part.assignments, worker, [](const assignment& one) -> auto& { return one.record.worker; });
}

void withdraw_offer(state& all, assignment_ref which) {
  all.steal_times.erase({which.key(), which.copy.record.worker});
  which.job.workers->offers.erase(std::exchange(which.copy.offer, 0));
}

void restart_steal_time(state& all, assignment_ref which) {
  which.job.workers->offers.erase(std::exchange(which.copy.offer, 0));
  const auto factor = 1U << std::min(which.part.thefts, steal_doublings_max);
  all.steal_times.set({which.key(), which.copy.record.worker},
                      all.now + all.options.steal_after * factor);
}

/// An order that has not left yet must not leave: its job may be gone when the effects are taken.
void withdraw_order(state& all, const session& holder, shard_key key) {
  const auto is_it = [&](const shard_order& order) {
    return shard_key{order.job, order.id.shard} == key;
  };
  if (const auto message = all.orders.find(holder.link); message != all.orders.end()) {
    std::erase_if(message->second.assignments, is_it);
  }
}

void store_assignment(state& all, assignment_ref which) {
  all.emit(job_change::assignment_changed{which.job.record.number, which.copy.record});
}

}  // namespace

std::optional<assignment_ref> find_assignment(const state& all, const peer_id& worker,
                                              const messages::shard_id& id) {
  const auto entry = all.jobs_by_id.find(id.job);
  if (entry == all.jobs_by_id.end() || id.shard >= entry->second->shards.size()) return {};
  auto& part = entry->second->shards[id.shard];
  const auto copy = assignment_of(part, worker);
  if (part.record.first != id.first || part.record.items != id.items) return {};
  if (copy == part.assignments.end()) return {};
  return assignment_ref{*entry->second, part, *copy};
}

assignment_ref assignment_at(state& all, shard_key key, const peer_id& worker) {
  auto& job = all.jobs.at(key.job);
  auto& part = job.shards.at(key.shard);
  return {job, part, *assignment_of(part, worker)};
}

bool has_had_turn(const shard& part, const peer_id& worker) {
  const auto copy = assignment_of(part, worker);
  return copy != part.assignments.end() && copy->record.state != assignment_state::revoked;
}

worker_orders& orders_for(state& all, session& to) {
  const auto [entry, is_new] = all.orders.try_emplace(to.link);
  if (is_new) entry->second = {to.link, ++to.sequence};
  return entry->second;
}

assignment_ref assign(state& all, open_job& job, shard& part, session& to) {
  const auto earlier = assignment_of(part, to.name.worker);
  auto& copy = earlier == part.assignments.end() ? part.assignments.emplace_back() : *earlier;
  copy = {{part.record.shard, to.name.worker, to.name.instance}, &to};
  const assignment_ref made{job, part, copy};
  to.waiting.insert(made.key());
  ++all.open_assignments;
  ++job.workers->open_assignments;
  if (job.open_assignments++ == 0) all.jobs_to_review.insert(job.record.number);
  restart_steal_time(all, made);
  update_rank(all, to);
  all.sessions_to_feed.insert(to.number);
  return made;
}

void mark_sent(state& all, assignment_ref which) {
  if (which.state() != assignment_state::waiting) return;
  auto& holder = *which.copy.holder;
  holder.waiting.erase(which.key());
  holder.held.push_back(which.key());
  which.copy.record.state = assignment_state::sent;
  restart_steal_time(all, which);
}

void mark_started(state& all, assignment_ref which) {
  if (which.state() == assignment_state::started) return;
  mark_sent(all, which);
  withdraw_offer(all, which);
  which.copy.record.state = assignment_state::started;
  store_assignment(all, which);
}

void send_assignment(state& all, assignment_ref which) {
  auto& to = *which.copy.holder;
  const auto item_bytes = which.job.record.item_bytes;
  shard_order order{which.job.record.number, which.id(), which.part.record.first * item_bytes,
                    which.part.record.items * item_bytes};
  auto& message = orders_for(all, to);
  if (which.copy.sequence == message.sequence) return;
  which.copy.sequence = message.sequence;
  message.assignments.push_back(std::move(order));
}

void send_release(state& all, assignment_ref which) {
  auto* holder = which.copy.holder;
  if (holder == nullptr || holder->link == worker_link{}) return;
  if (which.state() == assignment_state::waiting) return;
  orders_for(all, *holder).released.push_back(which.id());
}

void close_assignment(state& all, assignment_ref which, assignment_state next) {
  which.copy.record.state = next;
  all.shards_to_place.insert(which.key());
  auto* holder = std::exchange(which.copy.holder, nullptr);
  if (holder == nullptr) return;
  holder->waiting.erase(which.key());
  std::erase(holder->held, which.key());
  --all.open_assignments;
  --which.job.workers->open_assignments;
  if (--which.job.open_assignments == 0) all.jobs_to_review.insert(which.job.record.number);
  withdraw_offer(all, which);
  withdraw_order(all, *holder, which.key());
  update_rank(all, *holder);
  all.sessions_to_feed.insert(holder->number);
}

void revoke(state& all, assignment_ref which) {
  const auto before = which.state();
  send_release(all, which);
  close_assignment(all, which, assignment_state::revoked);
  if (before == assignment_state::started) store_assignment(all, which);
  if (before != assignment_state::waiting) return;
  which.part.assignments.erase(assignment_of(which.part, which.copy.record.worker));
}

void lose(state& all, assignment_ref which) {
  send_release(all, which);
  close_assignment(all, which, assignment_state::lost);
  store_assignment(all, which);
}

void retry(state& all, assignment_ref which, session& to) {
  ++which.part.retries;
  which.copy.record.state = assignment_state::revoked;
  store_assignment(all, which);
  assign(all, which.job, which.part, to);
}

}  // namespace starling::actors::scheduling
