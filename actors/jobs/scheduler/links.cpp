#include "actors/jobs/scheduler/links.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/placement.hpp"
#include "actors/jobs/scheduler/sessions.hpp"

namespace starling::actors::scheduling {

namespace {

using messages::shard_progress;

/// Nothing that was sent on an earlier link is still on its way.
void attach_link(state& all, session& to, worker_link link) {
  all.sessions_by_link.erase(to.link);
  all.orders.erase(to.link);
  all.sessions_by_link.emplace(link, &to);
  all.loss_times.erase(to.number);
  to.link = link;
  for (const auto key : to.held) assignment_at(all, key, to.name.worker).copy.sequence = 0;
  orders_for(all, to);  // An empty message tells the worker that its status has arrived.
}

/// Takes the worker's word for a shard that it holds. False if the shard is not this worker's.
bool adopt(state& all, session& from, const messages::held_shard& held) {
  const auto found = find_assignment(all, from.name.worker, held.id);
  if (!found || found->state() == assignment_state::answered) return false;
  const bool resumes = found->state() == assignment_state::lost &&
                       held.progress == shard_progress::started &&
                       found->copy.record.instance == from.name.instance;
  if (resumes) {
    assign(all, found->job, found->part, from);
    all.shards_to_place.insert(found->key());
  }
  if (found->copy.holder == &from) {
    mark_sent(all, *found);
    // A large output takes a while to fetch; the shard must not be stolen meanwhile.
    if (held.progress != shard_progress::queued) mark_started(all, *found);
  } else if (held.progress != shard_progress::finished ||
             found->state() == assignment_state::waiting) {
    return false;
  }
  if (held.progress == shard_progress::finished) {
    orders_for(all, from).results_wanted.push_back(held.id);
  }
  return true;
}

void reconcile_held(state& all, session& from, const messages::worker_status& status) {
  // Those that the worker still lists are released below.
  std::erase_if(from.releases, [&](const auto& one) { return one.changes <= all.changes_stored; });
  for (const auto& held : status.held) {
    const bool awaits_commit =
        std::ranges::find(from.releases, held.id, &pending_release::id) != from.releases.end();
    if (awaits_commit || adopt(all, from, held)) continue;
    orders_for(all, from).released.push_back(held.id);
  }
}

/// An assignment is missing if the worker has received a later message and does not list it.
void reconcile_missing(state& all, session& from, const messages::worker_status& status) {
  for (const auto key : std::vector(from.held)) {
    const auto which = assignment_at(all, key, from.name.worker);
    if (which.copy.sequence > status.seen ||
        std::ranges::find(status.held, which.id(), &messages::held_shard::id) !=
            status.held.end()) {
      continue;
    }
    if (!from.available) {
      revoke(all, which);
    } else {
      send_assignment(all, which);
    }
  }
}

}  // namespace

event_outcome handle(state& all, const job_event::status_received& event) {
  const auto& status = event.status;
  const worker_session name{event.worker, status.instance};
  const auto outcome = check_report(all, name, status.telemetry);
  if (outcome != event_outcome::accepted) return outcome;
  const auto* known = session_on(all, event.link);
  if (known != nullptr && known->name != name) return event_outcome::invalid_telemetry;
  auto& from = session_named(all, name);
  if (event.link < from.link) return event_outcome::unused;
  from.sequence = std::max(from.sequence, status.seen);
  if (known == nullptr) attach_link(all, from, event.link);
  from.credit = std::min<std::size_t>(status.credit, messages::job_credit_max);
  apply_report(all, from, status.telemetry);
  // First, so that a worker that comes back can keep what it was doing.
  place_pending_shards(all);
  reconcile_held(all, from, status);
  reconcile_missing(all, from, status);
  if (!from.held.empty()) schedule_probe(all, from);
  return outcome;
}

event_outcome handle(state& all, const job_event::link_closed& event) {
  auto* gone = session_on(all, event.link);
  if (gone == nullptr) return event_outcome::unused;
  disconnect(all, *gone);
  all.loss_times.set(gone->number, all.now + all.options.reconnect_grace);
  return event_outcome::accepted;
}

}  // namespace starling::actors::scheduling
