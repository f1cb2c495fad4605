#include "actors/jobs/scheduler/scheduler.hpp"

#include <algorithm>
#include <utility>

#include "actors/jobs/scheduler/interface/shares.hpp"
#include "actors/jobs/scheduler/jobs.hpp"
#include "actors/jobs/scheduler/links.hpp"
#include "actors/jobs/scheduler/placement.hpp"
#include "actors/jobs/scheduler/pools.hpp"
#include "actors/jobs/scheduler/results.hpp"
#include "actors/jobs/scheduler/sessions.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors::scheduling {

namespace {

/// Does the work that an event has caused. Shards are placed before sessions are fed, so that lost
/// shards of old jobs go first; waits are reviewed last, when nothing moves any more.
void do_pending_work(state& all) {
  while (true) {
    place_pending_shards(all);
    if (!all.sessions_to_feed.empty()) {
      auto& next = all.sessions.at(take_first(all.sessions_to_feed));
      if (!remove_if_unused(all, next)) feed_session(all, next);
    } else if (!all.pools_to_split.empty()) {
      const auto next = all.pools_to_split.begin();
      if (!split_next_job(all, all.pools.at(*next))) all.pools_to_split.erase(next);
    } else if (!all.jobs_to_review.empty()) {
      review_wait(all, take_first(all.jobs_to_review));
    } else {
      return;
    }
  }
}

void restore_assignment(state& all, open_job& job, assignment_record record) {
  if (record.shard >= job.shards.size()) return;
  auto& part = job.shards[record.shard];
  if (!part.record.verdict.empty() || has_had_turn(part, record.worker)) return;
  if (record.state == assignment_state::started) {
    auto& holder = session_named(all, {record.worker, record.instance});
    mark_started(all, assign(all, job, part, holder));
    all.changes.pop_back();  // The store has it already.
    --all.changes_emitted;
    all.loss_times.set(holder.number, all.now + all.options.silence_max);
  } else if (record.state == assignment_state::answered || record.state == assignment_state::lost) {
    part.assignments.push_back({std::move(record)});
  }
}

void restore_snapshot(state& all, scheduler_snapshot stored) {
  for (auto& record : stored.workers) {
    const auto id = record.id;
    record.alive = false;
    all.workers[id].record = std::move(record);
    all.worker_removal_times.set(id, all.now + all.options.forget_after);
  }
  for (auto& one : stored.jobs) {
    auto* job = add_job(all, std::move(one.job));
    if (job == nullptr || one.shards.empty()) continue;
    set_shards(all, *job, one.shards);
    for (auto& record : one.assignments) restore_assignment(all, *job, std::move(record));
  }
}

event_outcome handle(state& all, job_event::submitted event) {
  if (all.jobs.contains(event.job.number) || all.jobs_by_id.contains(event.job.id)) {
    return event_outcome::unused;
  }
  add_job(all, std::move(event.job));
  return event_outcome::accepted;
}

event_outcome handle(state& all, const job_event::cancelled& event) {
  const auto entry = all.jobs_by_id.find(event.id);
  if (entry == all.jobs_by_id.end()) return event_outcome::unused;
  finish_job(all, *entry->second, job_phase::cancelled);
  return event_outcome::accepted;
}

event_outcome handle(state& all, job_event::changes_stored event) {
  all.changes_stored = std::max(all.changes_stored, event.count);
  all.sessions_to_feed.merge(all.throttled);
  return event_outcome::accepted;
}

event_outcome handle(state& all, job_event::deadline_passed /*event*/) {
  while (const auto due = all.loss_times.pop_due(all.now)) lose_session(all, all.sessions.at(*due));
  while (const auto due = all.steal_times.pop_due(all.now)) offer_assignment(all, *due);
  while (const auto due = all.probe_times.pop_due(all.now)) send_probe(all, all.sessions.at(*due));
  while (const auto due = all.wait_times.pop_due(all.now)) all.jobs_to_review.insert(*due);
  while (const auto due = all.worker_removal_times.pop_due(all.now)) remove_worker(all, *due);
  while (const auto due = all.pool_removal_times.pop_due(all.now)) remove_pool(all, *due);
  return event_outcome::accepted;
}

event_outcome handle_any(state& all, scheduler_event event) {
  return std::visit([&](auto& one) { return handle(all, std::move(one)); }, event);
}

}  // namespace

}  // namespace starling::actors::scheduling

namespace starling::actors {

job_scheduler::job_scheduler(const scheduler_options& options, scheduler_snapshot stored,
                             messages::time_point now)
    : state_(std::make_unique<scheduling::state>(scheduling::state{options, now})) {
  state_->pools.try_emplace({});
  scheduling::restore_snapshot(*state_, std::move(stored));
  scheduling::do_pending_work(*state_);
}

job_scheduler::job_scheduler(job_scheduler&& other) noexcept = default;
job_scheduler& job_scheduler::operator=(job_scheduler&& other) noexcept = default;
job_scheduler::~job_scheduler() = default;

event_outcome job_scheduler::step(scheduler_event event, messages::time_point now) {
  state_->now = now;
  const auto outcome = scheduling::handle_any(*state_, std::move(event));
  scheduling::do_pending_work(*state_);
  return outcome;
}

scheduler_effects job_scheduler::take_effects() {
  scheduler_effects effects{std::exchange(state_->changes, {}), {}};
  for (auto& [link, orders] : state_->orders) effects.orders.push_back(std::move(orders));
  state_->orders.clear();
  return effects;
}

std::optional<messages::time_point> job_scheduler::next_deadline() const {
  const auto& all = *state_;
  std::optional<messages::time_point> first;
  for (const auto next :
       {all.steal_times.next(), all.loss_times.next(), all.probe_times.next(),
        all.wait_times.next(), all.worker_removal_times.next(), all.pool_removal_times.next()}) {
    first = messages::earlier(first, next);
  }
  return first;
}

const job_record* job_scheduler::find_job(std::string_view id) const {
  const auto entry = state_->jobs_by_id.find(id);
  return entry == state_->jobs_by_id.end() ? nullptr : &entry->second->record;
}

bool job_scheduler::wants_result(const messages::peer_id& worker,
                                 const messages::shard_id& id) const {
  return scheduling::unanswered_assignment(*state_, worker, id).has_value();
}

std::optional<job_wait> job_scheduler::why_waiting(std::string_view id) const {
  const auto entry = state_->jobs_by_id.find(id);
  if (entry == state_->jobs_by_id.end()) return std::nullopt;
  return scheduling::wait_of(*state_, *entry->second);
}

scheduler_counts job_scheduler::counts() const {
  const auto& all = *state_;
  return {.jobs_unsplit = all.jobs_unsplit,
          .jobs_partial = all.jobs.size() - all.jobs_unsplit,
          .workers = all.pools.at({}).keys.size() + scheduling::available_specialists(all),
          .shards_open = all.open_assignments + all.jobs_unsplit + all.jobs_unplaced};
}

std::vector<worker_view> job_scheduler::workers() const {
  std::vector<worker_view> views;
  for (const auto& [id, one] : state_->workers) {
    const auto& telemetry = one.record.telemetry;
    views.push_back({one.record,
                     worker_weight(telemetry.free_mb.value(), telemetry.cpu_percent.value()),
                     one.connected.size(),
                     one.record.reputation < worker_reputation_min || state_->banned.contains(id)});
  }
  std::ranges::stable_sort(views, {}, [](const worker_view& view) {
    return std::pair(!view.record.alive, view.record.reputation);
  });
  return views;
}

}  // namespace starling::actors
