#include "actors/jobs/dispatcher/change_log.hpp"

#include <map>
#include <memory>

namespace starling::actors {

namespace {

/// No job has this number.
constexpr std::int64_t order_key_of_workers = -1;
/// A rough size of a row with its index entries.
constexpr std::uint64_t stored_change_bytes = 256;

std::int64_t order_key_of(const scheduler_change& change) {
  return job_of(change).value_or(job_number{order_key_of_workers}).value;
}

std::uint64_t stored_bytes_of(const scheduler_change& change) {
  if (const auto* one = std::get_if<job_change::assignment_changed>(&change))
    return stored_change_bytes + one->receipt.size() + one->output.size();
  return stored_change_bytes;
}

}  // namespace

void change_log::append(std::vector<scheduler_change> changes) {
  std::map<std::int64_t, group> groups;
  for (auto& change : changes) {
    auto& same_job = groups.try_emplace(order_key_of(change), group{appended_}).first->second;
    same_job.changes.push_back(std::move(change));
    ++appended_;
  }
  for (auto& one : groups) enqueue(std::move(one.second));
}

void change_log::enqueue(group changes) {
  const auto shared = std::make_shared<const group>(std::move(changes));
  store_write queued{.order_key = order_key_of(shared->changes.front()),
                     .is_urgent = false,
                     .apply = [this, shared] { write(*shared); },
                     .committed = [this, shared] { on_committed(*shared); }};
  for (const auto& change : shared->changes) queued.bytes += stored_bytes_of(change);
  uncommitted_.insert(shared->first);
  state_.commits.push(std::move(queued), state_.now);
}

void change_log::write(const group& changes) {
  const auto job = job_of(changes.changes.front());
  if (job && !state_.store.queries().is_open(*job)) return;
  const auto now = state_.wall_ms();
  for (const auto& change : changes.changes) {
    state_.store.jobs().apply(change, now);
    if (const auto* end = std::get_if<job_change::finished>(&change))
      state_.open.keep_output_files(end->id);
  }
}

void change_log::on_committed(const group& changes) {
  uncommitted_.erase(changes.first);
  state_.step(job_event::changes_stored{uncommitted_.empty() ? appended_ : *uncommitted_.begin()});
  for (const auto& change : changes.changes) {
    const auto* end = std::get_if<job_change::finished>(&change);
    if (end == nullptr) continue;
    if (end->failure && end->failure->kind == job_failure_kind::expired)
      ++state_.counters.jobs_expired;
    state_.close_job(end->id);
  }
}

}  // namespace starling::actors
