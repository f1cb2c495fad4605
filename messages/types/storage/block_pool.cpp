#include "messages/types/storage/block_pool.hpp"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <new>

namespace starling::messages {

namespace {

/// Large blocks of nearly equal size, such as the shards of one model, can replace each other.
constexpr std::size_t size_class(std::size_t bytes) {
  constexpr std::size_t coarse_from = std::size_t{1} << 20U;
  const std::size_t step = bytes < coarse_from ? block_pool::alignment : coarse_from / 16;
  return (bytes + step - 1) / step * step;
}

}  // namespace

void* block_pool::take(std::size_t bytes) {
  bytes = size_class(bytes);
  std::unique_lock lock(mutex_);
  const auto found = std::find_if(free_.rbegin(), free_.rend(),
                                  [bytes](const entry& one) { return one.bytes == bytes; });
  if (found != free_.rend()) {
    void* memory = found->memory;
    free_.erase(std::next(found).base());
    held_ -= bytes;
    return memory;
  }
  const auto advice = advice_;
  lock.unlock();
  void* memory = std::aligned_alloc(alignment, bytes);
  if (memory == nullptr) throw std::bad_alloc();
  if (advice.allocated != nullptr) advice.allocated(memory, bytes);
  return memory;
}

void block_pool::give(void* memory, std::size_t bytes) noexcept {
  bytes = size_class(bytes);
  std::unique_lock lock(mutex_);
  // A block above the limit goes first, so that it displaces no other.
  free_.insert(bytes > bytes_max_ ? free_.begin() : free_.end(), {memory, bytes});
  held_ += bytes;
  trim(lock);
}

void block_pool::resize(std::size_t bytes_max) noexcept {
  std::unique_lock lock(mutex_);
  bytes_max_ = bytes_max;
  trim(lock);
}

void block_pool::advise(page_advice advice) {
  const std::lock_guard lock(mutex_);
  advice_ = advice;
}

std::size_t block_pool::held() const {
  const std::lock_guard lock(mutex_);
  return held_;
}

/// Unmapping is slow, so other threads may use the pool meanwhile.
void block_pool::trim(std::unique_lock<std::mutex>& lock) noexcept {
  while (held_ > bytes_max_) {
    const auto oldest = free_.front();
    const auto advice = advice_;
    free_.pop_front();
    held_ -= oldest.bytes;
    lock.unlock();
    if (advice.freeing != nullptr) advice.freeing(oldest.memory, oldest.bytes);
    std::free(oldest.memory);
    lock.lock();
  }
}

block_pool& tensor_pool() {
  static auto* const instance = new block_pool;  // outlives every tensor, static ones included
  return *instance;
}

}  // namespace starling::messages
