#include "optimizers/backends/devices/runtime/range_allocator.hpp"

#include <iterator>

#include "messages/assertion.hpp"

namespace starling::optimizers::devices {

void range_allocator::add(byte_range range) {
  STARLING_ASSERT(range.size > 0 && range.first % alignment == 0 && range.size % alignment == 0,
                  "a range is empty or not aligned");
  const auto end = range.first + range.size;
  const auto next = size_by_first_.lower_bound(end);
  if (next != size_by_first_.begin()) {
    const auto [first, size] = *std::prev(next);
    STARLING_ASSERT(first + size <= range.first, "a range is freed twice");
  }
  if (next != size_by_first_.end() && next->first == end) {
    range.size += next->second;
    erase({.first = end, .size = next->second});
  }
  if (const auto before = free_before(range.first); before > 0) {
    range = {.first = range.first - before, .size = range.size + before};
    erase({.first = range.first, .size = before});
  }
  insert(range);
}

std::optional<std::uint64_t> range_allocator::take(std::uint64_t size) {
  STARLING_ASSERT(size > 0 && size % alignment == 0, "a size is 0 or not aligned");
  const auto best = by_size_.lower_bound({size, 0});
  if (best == by_size_.end()) return std::nullopt;
  const byte_range found{.first = best->second, .size = best->first};
  erase(found);
  if (found.size > size) insert({.first = found.first + size, .size = found.size - size});
  return found.first;
}

bool range_allocator::take_whole(byte_range range) {
  if (!by_size_.contains({range.size, range.first})) return false;
  erase(range);
  return true;
}

std::uint64_t range_allocator::free_before(std::uint64_t end) const {
  const auto next = size_by_first_.lower_bound(end);
  if (next == size_by_first_.begin()) return 0;
  const auto [first, size] = *std::prev(next);
  return first + size == end ? size : 0;
}

void range_allocator::insert(byte_range range) {
  size_by_first_.emplace(range.first, range.size);
  by_size_.emplace(range.size, range.first);
}

void range_allocator::erase(byte_range range) {
  size_by_first_.erase(range.first);
  by_size_.erase({range.size, range.first});
}

}  // namespace starling::optimizers::devices
