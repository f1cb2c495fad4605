#pragma once

#include <cstddef>
#include <mutex>
#include <utility>
#include <vector>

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

  /// Returns true if the queue was empty. The caller must then wake the consumer.
  [[nodiscard]] bool push(Item&& item) {
    const std::lock_guard lock(mutex_);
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

 private:
  std::mutex mutex_;
  std::vector<block> blocks_;
};

}  // namespace starling::actors
