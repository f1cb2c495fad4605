#include "actors/jobs/scheduler/pools.hpp"

#include <algorithm>
#include <limits>

namespace starling::actors::scheduling {

namespace {

/// Jobs that come one after another then share one pool.
constexpr std::chrono::seconds unused_pool_lifetime{10};

/// The jobs whose redundancy equals the number of keys are those that one key decides about.
void review_jobs_at_threshold(state& all, const pool& changed) {
  const auto jobs = changed.unsplit.find(static_cast<std::uint32_t>(changed.keys.size()));
  if (jobs == changed.unsplit.end()) return;
  all.jobs_to_review.insert(jobs->second.begin(), jobs->second.end());
}

void add_if_capable(state& all, pool& to, session& joining) {
  if (!std::ranges::includes(joining.capabilities, to.needs)) return;
  joining.pools.push_back({&to});
  to.sessions.emplace(joining.rank, &joining);
  if (joining.idle) to.idle.emplace(joining.number, &joining);
  all.shards_to_place.insert(to.unplaced.begin(), to.unplaced.end());
  if (++to.keys[joining.name.worker] > 1) return;
  review_jobs_at_threshold(all, to);
  all.pools_to_split.insert(to.needs);
}

void fill_new_pool(state& all, pool& fresh) {
  const std::set<session_number>* rarest = nullptr;
  for (const auto& need : fresh.needs) {
    const auto having = all.sessions_by_capability.find(need);
    if (having == all.sessions_by_capability.end()) return;
    if (rarest == nullptr || having->second.size() < rarest->size()) rarest = &having->second;
  }
  if (rarest == nullptr) return;
  for (const auto number : *rarest) add_if_capable(all, fresh, all.sessions.at(number));
}

}  // namespace

capability_list sorted_capabilities(std::vector<std::string> capabilities) {
  std::ranges::sort(capabilities);
  capabilities.erase(std::unique(capabilities.begin(), capabilities.end()), capabilities.end());
  return capabilities;
}

pool& acquire_pool(state& all, const capability_list& needs) {
  const auto [entry, is_new] = all.pools.try_emplace(needs);
  auto& found = entry->second;
  if (is_new) {
    found.needs = needs;
    fill_new_pool(all, found);
  }
  if (found.jobs++ == 0) all.pool_removal_times.erase(needs);
  return found;
}

void release_pool(state& all, pool& unused) {
  if (--unused.jobs > 0 || unused.needs.empty()) return;
  all.pool_removal_times.set(unused.needs, all.now + unused_pool_lifetime);
}

void remove_pool(state& all, const capability_list& needs) {
  const auto& unused = all.pools.at(needs);
  for (const auto& [rank, member] : unused.sessions) {
    std::erase_if(member->pools, [&](const auto& one) { return one.joined == &unused; });
  }
  all.pools_to_split.erase(needs);
  all.pools.erase(needs);
}

/// Pools are ordered by their needs, so those that begin with one capability are adjacent.
void join_pools(state& all, session& joining) {
  joining.available = true;
  if (std::ranges::count(joining.capabilities, specialist_capability) == 0)
    add_if_capable(all, all.pools.at({}), joining);
  for (const auto& capability : joining.capabilities) {
    all.sessions_by_capability[capability].insert(joining.number);
    for (auto entry = all.pools.lower_bound({capability});
         entry != all.pools.end() && entry->first.front() == capability; ++entry) {
      add_if_capable(all, entry->second, joining);
    }
  }
}

void leave_pools(state& all, session& leaving) {
  if (!std::exchange(leaving.available, false)) return;
  for (const auto& membership : std::exchange(leaving.pools, {})) {
    auto& from = *membership.joined;
    from.sessions.erase(leaving.rank);
    from.idle.erase(leaving.number);
    if (--from.keys.at(leaving.name.worker) > 0) continue;
    review_jobs_at_threshold(all, from);
    from.keys.erase(leaving.name.worker);
  }
  for (const auto& capability : leaving.capabilities) {
    auto& having = all.sessions_by_capability.at(capability);
    having.erase(leaving.number);
    if (having.empty()) all.sessions_by_capability.erase(capability);
  }
}

std::size_t available_specialists(const state& all) {
  const auto having = all.sessions_by_capability.find(specialist_capability);
  return having == all.sessions_by_capability.end() ? 0 : having->second.size();
}

void update_rank(state& all, session& changed) {
  const std::size_t load = changed.stalled ? std::numeric_limits<std::size_t>::max()
                                           : changed.waiting.size() + changed.held.size();
  const double reputation = all.workers.at(changed.name.worker).record.reputation;
  const session_rank rank{load, -changed.weight * reputation, changed.number};
  const bool idle = load == 0 && changed.credit > 0;
  for (const auto& membership : changed.pools) {
    auto& in = *membership.joined;
    if (rank != changed.rank) {
      auto entry = in.sessions.extract(changed.rank);
      entry.key() = rank;
      in.sessions.insert(std::move(entry));
    }
    if (idle && !changed.idle) in.idle.emplace(changed.number, &changed);
    if (!idle && changed.idle) in.idle.erase(changed.number);
    if (!in.unsplit.empty()) all.pools_to_split.insert(in.needs);
  }
  changed.rank = rank;
  changed.idle = idle;
}

}  // namespace starling::actors::scheduling
