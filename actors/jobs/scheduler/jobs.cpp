#include "actors/jobs/scheduler/jobs.hpp"

#include <algorithm>

#include "actors/jobs/scheduler/assignments.hpp"
#include "actors/jobs/scheduler/pools.hpp"

namespace starling::actors::scheduling {

namespace {

using std::chrono::milliseconds;

/// The waiting time is stored so often before a job expires. A restart loses at most one part.
constexpr int wait_parts = 100;
constexpr milliseconds wait_part_min{1000};

void remove_from_unsplit(state& all, const open_job& job) {
  auto& unsplit = job.workers->unsplit;
  const auto jobs = unsplit.find(job.record.redundancy);
  jobs->second.erase(job.record.number);
  if (jobs->second.empty()) unsplit.erase(jobs);
  --all.jobs_unsplit;
}

bool is_blocked(const open_job& job) {
  if (job.shards.empty()) return job.workers->keys.size() < job.record.redundancy;
  return job.unplaced > 0 && job.open_assignments == 0;
}

/// A short shard is never reported as started, so the first in a worker's queue counts as running.
bool is_running(const open_job& job) {
  return std::ranges::any_of(job.shards, [&](const shard& part) {
    const shard_key key{job.record.number, part.record.shard};
    return std::ranges::any_of(part.assignments, [&](const assignment& copy) {
      return copy.record.state == assignment_state::started ||
             (copy.record.state == assignment_state::sent && copy.holder->held.front() == key);
    });
  });
}

capability_list missing_capabilities(const state& all, const capability_list& needs) {
  capability_list missing;
  for (const auto& need : needs) {
    if (!all.sessions_by_capability.contains(need)) missing.push_back(need);
  }
  return missing.empty() ? needs : missing;
}

job_wait_kind kind_of_shortage(const state& all, const open_job& job) {
  const auto& among = *job.workers;
  if (all.pools.at({}).keys.empty() && (among.needs.empty() || available_specialists(all) == 0))
    return job_wait_kind::no_workers;
  if (among.keys.empty()) return job_wait_kind::missing_capability;
  if (among.keys.size() < job.record.redundancy) return job_wait_kind::too_few_workers;
  const auto& part = job.shards[among.unplaced.lower_bound({job.record.number})->shard];
  return part.record.wanted > job.record.redundancy ? job_wait_kind::disagreement
                                                    : job_wait_kind::shard_lost;
}

}  // namespace

open_job* add_job(state& all, job_record record) {
  const auto number = record.number;
  auto& among = acquire_pool(all, sorted_capabilities(record.needs));
  auto& job = all.jobs.emplace(number, open_job{std::move(record), &among}).first->second;
  job.waited_stored = job.record.waited;
  all.jobs_by_id.emplace(job.record.id, &job);
  among.unsplit[job.record.redundancy].insert(number);
  ++all.jobs_unsplit;
  if (job.record.items == 0) {
    finish_job(all, job, job_phase::completed);
    return nullptr;
  }
  all.pools_to_split.insert(among.needs);
  all.jobs_to_review.insert(number);
  return &job;
}

void set_shards(state& all, open_job& job, std::span<const shard_record> shards) {
  remove_from_unsplit(all, job);
  job.shards.reserve(shards.size());
  for (const auto& record : shards) {
    job.shards.push_back({record});
    job.output_bytes += record.output_bytes;
    if (!record.verdict.empty()) continue;
    ++job.undecided;
    all.shards_to_place.insert({job.record.number, record.shard});
  }
}

void set_unplaced(state& all, open_job& job, std::uint32_t index, bool unplaced) {
  const shard_key key{job.record.number, index};
  if (unplaced && job.workers->unplaced.insert(key).second && job.unplaced++ == 0) {
    ++all.jobs_unplaced;
    all.jobs_to_review.insert(key.job);
  }
  if (!unplaced && job.workers->unplaced.erase(key) > 0 && --job.unplaced == 0) {
    --all.jobs_unplaced;
    all.jobs_to_review.insert(key.job);
  }
}

void clear_assignments(state& all, open_job& job, shard& part) {
  for (auto& copy : part.assignments) {
    send_release(all, {job, part, copy});
    close_assignment(all, {job, part, copy}, assignment_state::revoked);
  }
  part.assignments = {};
  set_unplaced(all, job, part.record.shard, false);
}

void finish_job(state& all, open_job& job, job_phase phase, std::optional<job_failure> failure) {
  const auto number = job.record.number;
  if (job.shards.empty()) remove_from_unsplit(all, job);
  for (auto& part : job.shards) clear_assignments(all, job, part);
  all.emit(job_change::finished{number, job.record.id, phase, std::move(failure)});
  release_pool(all, *job.workers);
  all.wait_times.erase(number);
  all.jobs_by_id.erase(job.record.id);
  all.jobs.erase(number);
}

void review_wait(state& all, job_number number) {
  const auto entry = all.jobs.find(number);
  const auto limit = all.options.expire_after;
  if (entry == all.jobs.end() || limit == milliseconds::zero()) return;
  auto& job = entry->second;
  auto& waited = job.record.waited;
  if (job.blocked_since) {
    waited += std::chrono::floor<milliseconds>(all.now - *job.blocked_since);
    job.blocked_since.reset();
    all.wait_times.erase(number);
  }
  if (!is_blocked(job)) return;
  if (waited >= limit) {
    const auto wait = wait_of(all, job).value_or(job_wait{});
    finish_job(all, job, job_phase::failed, expiry_failure(limit, wait));
    return;
  }
  const auto part = std::max(limit / wait_parts, wait_part_min);
  if (waited >= job.waited_stored + part) {
    job.waited_stored = waited;
    all.emit(job_change::waited{number, waited});
  }
  job.blocked_since = all.now;
  all.wait_times.set(number, all.now + (std::min(limit, job.waited_stored + part) - waited));
}

std::optional<job_wait> wait_of(const state& all, const open_job& job) {
  if (job.unplaced == 0 && !is_blocked(job)) {
    if (is_running(job)) return std::nullopt;
    return job_wait{job_wait_kind::workers_busy};
  }
  job_wait wait{.kind = kind_of_shortage(all, job),
                .redundancy = job.record.redundancy,
                .workers = static_cast<std::uint32_t>(job.workers->keys.size()),
                .excluded = static_cast<std::uint32_t>(all.excluded.size())};
  if (wait.kind == job_wait_kind::missing_capability) {
    wait.capabilities = missing_capabilities(all, job.workers->needs);
  }
  return wait;
}

}  // namespace starling::actors::scheduling
