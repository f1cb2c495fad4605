#include "actors/jobs/scheduler/placement.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/interface/shares.hpp"
#include "actors/jobs/scheduler/jobs.hpp"
#include "actors/jobs/scheduler/pools.hpp"
#include "actors/jobs/scheduler/results.hpp"
#include "actors/jobs/scheduler/sessions.hpp"

namespace starling::actors::scheduling {

namespace {

/// Keeps what a worker holds within `job_list_max` while the store cannot write.
constexpr std::size_t pending_releases_max = messages::job_list_max / 2;

std::optional<job_number> oldest_splittable(const pool& from) {
  std::optional<job_number> oldest;
  for (const auto& [redundancy, jobs] : from.unsplit) {
    if (redundancy > from.keys.size()) break;
    if (!oldest || *jobs.begin() < *oldest) oldest = *jobs.begin();
  }
  return oldest;
}

/// Each worker's share may end in one smaller shard, and all must stay within `job_shards_max`.
std::uint64_t shard_size_max(std::uint64_t items, std::size_t workers) {
  const auto parts = std::min<std::uint64_t>(large_job_parts, job_shards_max + 1 - workers);
  return std::max(shard_items_max, (items + parts - 1) / parts);
}

session* least_loaded_for(const pool& from, const shard& part) {
  const auto has_turn_left = [&](const auto& key) { return !has_had_turn(part, key.first); };
  if (std::ranges::none_of(from.keys, has_turn_left)) return nullptr;
  for (const auto& [rank, candidate] : from.sessions) {
    if (!has_had_turn(part, candidate->name.worker)) return candidate;
  }
  return nullptr;
}

/// The last resort for a shard that every key has had: a process other than the one that lost it.
bool retry_with_same_key(state& all, open_job& job, shard& part) {
  for (auto& copy : part.assignments) {
    const auto& lost = copy.record;
    if (lost.state != assignment_state::lost || !job.workers->keys.contains(lost.worker)) continue;
    for (const auto& [rank, candidate] : job.workers->sessions) {
      if (candidate->name.worker != lost.worker || candidate->name.instance == lost.instance)
        continue;
      retry(all, {job, part, copy}, *candidate);
      return true;
    }
  }
  return false;
}

bool is_unstarted(const assignment& copy) {
  return copy.holder != nullptr && copy.record.state != assignment_state::started;
}

/// Another process with the holder's key may take the holder's place.
bool may_steal(state& all, const session& thief, const assignment_key& offer) {
  const auto& part = all.jobs.at(offer.shard.job).shards[offer.shard.shard];
  return thief.name.worker == offer.worker || !has_had_turn(part, thief.name.worker);
}

void steal(state& all, session& thief, assignment_key offer) {
  const auto stolen = assignment_at(all, offer.shard, offer.worker);
  auto& victim = *stolen.copy.holder;
  if (stolen.state() == assignment_state::sent) {
    ++stolen.part.thefts;
    if (all.now - victim.heard >= all.options.steal_after) victim.stalled = true;
    if (victim.stalled) orders_for(all, victim).status_wanted = true;
  }
  revoke(all, stolen);
  assign(all, stolen.job, stolen.part, thief);
}

void steal_oldest_offer(state& all, session& thief) {
  const std::pair<const std::uint64_t, assignment_key>* oldest = nullptr;
  for (auto& membership : thief.pools) {
    const auto& offers = membership.joined->offers;
    auto offer = offers.upper_bound(membership.offers_checked);
    for (; offer != offers.end() && !may_steal(all, thief, offer->second); ++offer) {
      membership.offers_checked = offer->first;
    }
    if (offer != offers.end() && (oldest == nullptr || offer->first < oldest->first)) {
      oldest = &*offer;
    }
  }
  if (oldest != nullptr) steal(all, thief, oldest->second);
}

void push_waiting_shards(state& all, session& to) {
  while (!to.waiting.empty() && to.held.size() < to.credit) {
    release_stored_results(all, to);
    if (to.releases.size() >= pending_releases_max) {
      all.throttled.insert(to.number);
      return;
    }
    const auto next = assignment_at(all, *to.waiting.begin(), to.name.worker);
    mark_sent(all, next);
    send_assignment(all, next);
    if (to.held.size() == 1) schedule_probe(all, to);
  }
}

void place_shard(state& all, shard_key key) {
  const auto entry = all.jobs.find(key.job);
  if (entry == all.jobs.end()) return;
  auto& job = entry->second;
  auto& part = job.shards[key.shard];
  if (!part.record.verdict.empty()) return;
  std::size_t losses = part.retries;
  std::size_t covered = 0;
  for (const auto& copy : part.assignments) {
    if (copy.record.state == assignment_state::lost) ++losses;
    if (copy.holder != nullptr || copy.record.state == assignment_state::answered) ++covered;
  }
  if (losses >= shard_losses_max) {
    fail_shard(all, job, part, job_failure_kind::workers_lost);
    return;
  }
  for (; covered < part.record.wanted; ++covered) {
    if (auto* to = least_loaded_for(*job.workers, part)) {
      assign(all, job, part, *to);
    } else if (!retry_with_same_key(all, job, part)) {
      break;
    }
  }
  // A worker that was taken for lost has come back or has answered.
  for (; covered > part.record.wanted; --covered) {
    const auto spare = std::ranges::find_if(part.assignments, is_unstarted);
    if (spare == part.assignments.end()) break;
    revoke(all, {job, part, *spare});
  }
  set_unplaced(all, job, key.shard, covered < part.record.wanted);
}

}  // namespace

bool split_next_job(state& all, pool& from) {
  const auto number = oldest_splittable(from);
  if (!number) return false;
  if (from.open_assignments >= all.options.backlog_max && from.idle.empty()) return false;
  auto& job = all.jobs.at(*number);
  std::vector<session*> chosen;
  std::vector<double> weights;
  for (const auto& [rank, candidate] : from.sessions) {
    if (chosen.size() == std::min<std::uint64_t>(job.record.items, job_shards_max)) break;
    chosen.push_back(candidate);
    weights.push_back(-rank.negative_weight);
  }
  const auto size_max = shard_size_max(job.record.items, chosen.size());
  const auto shares = divide_by_weight(job.record.items, weights);
  std::vector<shard_record> shards;
  std::vector<session*> holders;
  std::uint64_t first = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const std::vector alike((shares[i] + size_max - 1) / size_max, 1.0);
    for (const auto items : divide_by_weight(shares[i], alike)) {
      shards.push_back(
          {static_cast<std::uint32_t>(shards.size()), first, items, job.record.redundancy});
      holders.push_back(chosen[i]);
      first += items;
    }
  }
  set_shards(all, job, shards);
  all.emit(job_change::split{*number, std::move(shards)});
  for (std::size_t i = 0; i < holders.size(); ++i) assign(all, job, job.shards[i], *holders[i]);
  return true;
}

void place_pending_shards(state& all) {
  while (!all.shards_to_place.empty()) place_shard(all, take_first(all.shards_to_place));
}

void offer_assignment(state& all, const assignment_key& key) {
  const auto overdue = assignment_at(all, key.shard, key.worker);
  auto& among = *overdue.job.workers;
  overdue.copy.offer = ++all.last_offer;
  among.offers.emplace(overdue.copy.offer, key);
  const auto thief = std::ranges::find_if(
      among.idle, [&](const auto& idle) { return may_steal(all, *idle.second, key); });
  if (thief != among.idle.end()) steal(all, *thief->second, key);
}

void feed_session(state& all, session& hungry) {
  if (hungry.pools.empty() || hungry.stalled) return;
  if (hungry.idle) steal_oldest_offer(all, hungry);
  push_waiting_shards(all, hungry);
}

}  // namespace starling::actors::scheduling
