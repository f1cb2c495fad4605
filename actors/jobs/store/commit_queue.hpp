#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "actors/jobs/store/job_store_driver.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Something to write, all of it or nothing.
struct store_write {
  write_kind kind = write_kind::progress;
  std::uint64_t bytes = 0;
  /// Writes with the same key are committed in the order of their queueing. 0: any order.
  std::int64_t order_key = 0;
  bool is_urgent = true;  ///< Otherwise it may wait for others, up to `commit_queue::delay_max`.
  /// Runs inside a transaction, possibly several times, and must change nothing else for good.
  std::function<void()> apply{};
  std::function<void()> committed{};
  /// Takes the reason why it was given up. Without it the write is retried until it succeeds.
  std::function<void(const job_error&)> failed{};
};

/// Group commit: all writes that are queued share one transaction. If that fails, each is tried
/// alone, so that one which is invalid or too large holds up no other.
class commit_queue {
 public:
  static constexpr std::chrono::milliseconds delay_max{20};
  static constexpr std::chrono::milliseconds retry_interval{100};
  /// How long a write that can fail waits for another program's lock.
  static constexpr std::chrono::seconds lock_wait_max{1};

  explicit commit_queue(job_store& store) : store_(store) {}

  void push(store_write write, messages::time_point now);
  /// Makes the writes that are queued urgent.
  void hurry(messages::time_point now);
  /// Tries all writes now, and calls back. Callbacks may push.
  void commit(messages::time_point now);
  /// The same, but if only admissions are due, the other writes go on waiting: clients wait for
  /// admissions, and the others get a larger group.
  void commit_due(messages::time_point now);
  /// Commits once more, and gives up the writes that can fail.
  void close(messages::time_point now);

  /// When to call `commit`; nothing while the queue is empty.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const { return due_; }
  /// Of the writes that are queued.
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  /// Why writes are waiting for another attempt.
  [[nodiscard]] const std::optional<job_error>& problem() const { return problem_; }
  /// Whether a write with this key is among them.
  [[nodiscard]] bool is_held_up(std::int64_t order_key) const {
    return held_up_.contains(order_key);
  }

 private:
  struct entry {
    store_write write;
    messages::time_point queued;
    messages::time_point due{};
    std::optional<job_error> error{};
  };

  bool commit_admissions_alone(messages::time_point now);
  void attempt(std::vector<entry>& batch);
  void keep(entry one, messages::time_point due);

  job_store& store_;
  std::vector<entry> entries_;
  std::uint64_t bytes_ = 0;
  std::optional<messages::time_point> due_;
  std::optional<job_error> problem_;
  std::set<std::int64_t> held_up_;
};

}  // namespace starling::actors
