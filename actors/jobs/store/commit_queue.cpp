#include "actors/jobs/store/commit_queue.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace starling::actors {

namespace {

std::optional<job_error> error_of_write(job_store& store, write_kind kind, std::uint64_t bytes,
                                        const std::function<void()>& work) {
  try {
    store.write(kind, bytes, work);
    return std::nullopt;
  } catch (const job_error& error) {
    return error;
  }
}

}  // namespace

void commit_queue::push(store_write write, messages::time_point now) {
  const auto due = write.is_urgent ? now : now + delay_max;
  keep({std::move(write), now}, due);
}

void commit_queue::hurry(messages::time_point now) {
  if (due_) due_ = std::min(*due_, now);
  for (auto& one : entries_) one.due = std::min(one.due, now);
}

void commit_queue::keep(entry one, messages::time_point due) {
  bytes_ += one.write.bytes;
  due_ = std::min(due_.value_or(due), due);
  one.due = due;
  entries_.push_back(std::move(one));
}

void commit_queue::attempt(std::vector<entry>& batch) {
  auto kind = write_kind::deletion;
  std::uint64_t bytes = 0;
  for (const auto& one : batch) {
    kind = std::max(kind, one.write.kind);
    bytes += one.write.bytes;
  }
  const auto error = error_of_write(store_, kind, bytes, [&] {
    for (const auto& one : batch) one.write.apply();
  });
  for (auto& one : batch) one.error = error;
  if (!error || error->fault == job_fault::busy || batch.size() == 1) return;

  std::map<std::int64_t, job_error> blocked;
  for (auto& one : batch) {
    const auto& write = one.write;
    const auto earlier = blocked.find(write.order_key);
    one.error = earlier != blocked.end()
                    ? earlier->second
                    : error_of_write(store_, write.kind, write.bytes, write.apply);
    if (one.error && write.order_key != 0) blocked.emplace(write.order_key, *one.error);
  }
}

void commit_queue::commit(messages::time_point now) {
  if (entries_.empty()) return;
  auto batch = std::exchange(entries_, {});
  bytes_ = 0;
  due_.reset();
  problem_.reset();
  held_up_.clear();
  attempt(batch);

  // Retries are queued before any callback runs, so that they stay ahead of what it pushes.
  std::vector<entry> ended;
  for (auto& one : batch) {
    const bool may_wait =
        one.error && one.error->fault == job_fault::busy && now < one.queued + lock_wait_max;
    if (!one.error || (one.write.failed && !may_wait)) {
      ended.push_back(std::move(one));
      continue;
    }
    problem_ = one.error;
    held_up_.insert(one.write.order_key);
    keep(std::move(one), now + retry_interval);
  }
  for (const auto& one : ended) {
    if (one.error) {
      one.write.failed(*one.error);
    } else if (one.write.committed) {
      one.write.committed();
    }
  }
}

void commit_queue::commit_due(messages::time_point now) {
  if (!commit_admissions_alone(now)) commit(now);
}

/// Returns false, and changes nothing, if other writes are due or the admissions fail. What waits
/// may make room for them.
bool commit_queue::commit_admissions_alone(messages::time_point now) {
  const auto is_due = [now](const entry& one) { return one.due <= now; };
  if (problem_ || std::ranges::all_of(entries_, is_due)) return false;
  std::uint64_t bytes = 0;
  for (const auto& one : entries_) {
    if (!is_due(one)) continue;
    if (one.write.kind != write_kind::admission || one.write.order_key != 0) return false;
    bytes += one.write.bytes;
  }
  const auto error = error_of_write(store_, write_kind::admission, bytes, [&] {
    for (const auto& one : entries_) {
      if (is_due(one)) one.write.apply();
    }
  });
  if (error) return false;

  std::vector<entry> admitted;
  bytes_ = 0;
  due_.reset();
  for (auto& one : std::exchange(entries_, {})) {
    const auto due = one.due;
    if (due <= now) {
      admitted.push_back(std::move(one));
    } else {
      keep(std::move(one), due);
    }
  }
  for (const auto& one : admitted) {
    if (one.write.committed) one.write.committed();
  }
  return true;
}

void commit_queue::close(messages::time_point now) {
  commit(now + lock_wait_max);
}

}  // namespace starling::actors
