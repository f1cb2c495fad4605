#include "actors/jobs/scheduler/sessions.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/interface/shares.hpp"
#include "actors/jobs/scheduler/pools.hpp"

namespace starling::actors::scheduling {

namespace {

constexpr auto probe_interval = 2 * messages::job_busy_status_interval;

worker& worker_named(state& all, const peer_id& id) {
  auto& found = all.workers[id];
  found.record.id = id;
  return found;
}

void store_worker(state& all, worker& changed) {
  auto& record = changed.record;
  record.alive = !changed.connected.empty();
  all.excluded.erase(record.id);
  if (record.alive) {
    if (record.reputation < worker_reputation_min) all.excluded.insert(record.id);
    all.worker_removal_times.erase(record.id);
  } else {
    all.worker_removal_times.set(record.id, all.now + all.options.forget_after);
  }
  all.emit(job_change::worker_changed{record});
}

void withdraw_from_work(state& all, session& leaving) {
  leave_pools(all, leaving);
  auto open = leaving.held;
  open.insert(open.end(), leaving.waiting.begin(), leaving.waiting.end());
  for (const auto key : open) {
    const auto which = assignment_at(all, key, leaving.name.worker);
    if (which.state() != assignment_state::started) revoke(all, which);
  }
}

void update_availability(state& all, session& changed) {
  const bool available =
      changed.connected && changed.credit > 0 &&
      all.workers.at(changed.name.worker).record.reputation >= worker_reputation_min;
  update_rank(all, changed);
  if (available && !changed.available) join_pools(all, changed);
  if (!available) withdraw_from_work(all, changed);
  all.sessions_to_feed.insert(changed.number);
}

/// The first session of a key, or the one after them, in the order of names.
auto first_session_of(const state& all, const peer_id& id) {
  return all.sessions_by_name.lower_bound({id, {}});
}

}  // namespace

session& session_named(state& all, const worker_session& name) {
  auto& known = all.sessions_by_name[name];
  if (known == nullptr) {
    const auto number = ++all.last_session;
    known = &all.sessions.emplace(number, session{number, name}).first->second;
    worker_named(all, name.worker);
  }
  return *known;
}

session* session_on(const state& all, worker_link link) {
  const auto entry = all.sessions_by_link.find(link);
  return entry == all.sessions_by_link.end() ? nullptr : entry->second;
}

event_outcome check_report(const state& all, const worker_session& name,
                           const messages::worker_telemetry& telemetry) {
  if (all.banned.contains(name.worker)) return event_outcome::banned;
  if (!is_valid(telemetry) || name.instance.size() > messages::job_id_bytes_max) {
    return event_outcome::invalid_telemetry;
  }
  if (all.sessions.size() >= all.options.sessions_max && !all.sessions_by_name.contains(name)) {
    return event_outcome::too_many_workers;
  }
  return event_outcome::accepted;
}

void apply_report(state& all, session& from, const messages::worker_telemetry& telemetry) {
  auto& owner = all.workers.at(from.name.worker);
  bool is_news = owner.connected.empty();
  owner.connected.emplace(from.number, &from);
  owner.record.telemetry = telemetry;
  from.connected = true;
  from.weight = worker_weight(telemetry.free_mb.value(), telemetry.cpu_percent.value());
  if (auto capabilities = sorted_capabilities(telemetry.capabilities);
      capabilities != from.capabilities) {
    withdraw_from_work(all, from);
    from.capabilities = std::move(capabilities);
    is_news = true;
  }
  if (is_news) store_worker(all, owner);
  note_sign_of_life(all, from);
  update_availability(all, from);
}

void note_sign_of_life(state& all, session& from) {
  from.heard = all.now;
  if (!from.held.empty()) schedule_probe(all, from);
  if (std::exchange(from.stalled, false)) update_availability(all, from);
}

void disconnect(state& all, session& gone) {
  all.sessions_by_link.erase(gone.link);
  all.orders.erase(std::exchange(gone.link, {}));
  gone.connected = false;
  gone.credit = 0;
  update_availability(all, gone);
  auto& owner = all.workers.at(gone.name.worker);
  if (owner.connected.erase(gone.number) > 0 && owner.connected.empty()) store_worker(all, owner);
}

void lose_session(state& all, session& gone) {
  disconnect(all, gone);
  while (!gone.held.empty()) lose(all, assignment_at(all, gone.held.back(), gone.name.worker));
}

bool remove_if_unused(state& all, session& unused) {
  if (unused.connected || !unused.held.empty()) return false;
  const auto number = unused.number;
  const auto id = unused.name.worker;
  if (all.workers.at(id).connected.empty() && !all.worker_removal_times.find(id)) {
    all.worker_removal_times.set(id, all.now + all.options.forget_after);
  }
  all.loss_times.erase(number);
  all.probe_times.erase(number);
  all.throttled.erase(number);
  all.sessions_by_name.erase(unused.name);
  all.sessions.erase(number);
  return true;
}

void set_reputation(state& all, const peer_id& id, double reputation) {
  auto& changed = worker_named(all, id);
  changed.record.reputation = reputation;
  store_worker(all, changed);
  for (const auto& [number, one] : changed.connected) update_availability(all, *one);
}

void remove_worker(state& all, const peer_id& id) {
  const auto first = first_session_of(all, id);
  const bool has_session = first != all.sessions_by_name.end() && first->first.worker == id;
  if (has_session || all.workers.at(id).record.reputation < 1) return;
  all.workers.erase(id);
  all.emit(job_change::worker_forgotten{id});
}

event_outcome handle(state& all, const job_event::ban_changed& event) {
  if (!event.banned) {
    return all.banned.erase(event.worker) > 0 ? event_outcome::accepted : event_outcome::unused;
  }
  if (!all.banned.insert(event.worker).second) return event_outcome::unused;
  for (auto entry = first_session_of(all, event.worker);
       entry != all.sessions_by_name.end() && entry->first.worker == event.worker; ++entry) {
    lose_session(all, *entry->second);
  }
  return event_outcome::accepted;
}

void schedule_probe(state& all, session& to) {
  if (to.link != worker_link{}) all.probe_times.set(to.number, all.now + probe_interval);
}

void send_probe(state& all, session& to) {
  if (to.link == worker_link{} || to.held.empty()) return;
  orders_for(all, to).status_wanted = true;
  schedule_probe(all, to);
}

void release_stored_results(state& all, session& to) {
  const auto unstored = std::ranges::find_if(
      to.releases, [&](const pending_release& one) { return one.changes > all.changes_stored; });
  for (auto stored = to.releases.begin(); stored != unstored; ++stored) {
    orders_for(all, to).released.push_back(std::move(stored->id));
  }
  to.releases.erase(to.releases.begin(), unstored);
}

}  // namespace starling::actors::scheduling
