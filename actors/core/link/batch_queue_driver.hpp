#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

#include "actors/core/spawn/actor_counts_driver.hpp"

namespace starling::actors {

/// A first-in, first-out queue from many threads to one consumer, which takes all items at once.
///
/// Items lie next to each other in blocks. Unlike the elements of a CAF mailbox they need no
/// allocation each, and the consumer does not miss the cache for each.
template <class Item>
class batch_queue {
 public:
  using block = std::vector<Item>;
  static constexpr std::size_t block_items_max = 128;

  /// The items count as messages in the mailbox of a `consumer`.
  explicit batch_queue(actor_kind consumer) : consumer_(consumer) {}
  ~batch_queue() { count_event(consumer_, actor_event::dropped, pushed_ - handled_); }
  batch_queue(const batch_queue&) = delete;
  batch_queue& operator=(const batch_queue&) = delete;

  /// Returns true if the queue was empty. The caller must then wake the consumer.
  [[nodiscard]] bool push(Item&& item) {
    count_event(consumer_, actor_event::arrived);
    // Another push ends much sooner than a sleeping thread is woken.
    constexpr int attempts = 200;
    std::unique_lock lock(mutex_, std::defer_lock);
    for (int i = 0; i < attempts && !lock.try_lock(); ++i) continue;
    if (!lock) lock.lock();
    ++pushed_;
    const bool was_empty = blocks_.empty();
    if (was_empty) {
      blocks_.emplace_back();  // not reserved: in a small swarm it stays short
    } else if (blocks_.back().size() == block_items_max) {
      blocks_.emplace_back().reserve(block_items_max);
    }
    blocks_.back().push_back(std::move(item));
    return was_empty;
  }

  /// Empties the queue and returns its items in order.
  [[nodiscard]] std::vector<block> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(blocks_, {});
  }
  /// Until then, items that were taken still count as waiting.
  void count_as_handled(std::size_t items) {
    handled_ += items;
    count_event(consumer_, actor_event::begun, items);
    count_event(consumer_, actor_event::handled, items);
  }

 private:
  actor_kind consumer_;
  std::size_t handled_ = 0;  ///< Of the consumer.
  std::mutex mutex_;
  std::size_t pushed_ = 0;
  std::vector<block> blocks_;
};

}  // namespace starling::actors
