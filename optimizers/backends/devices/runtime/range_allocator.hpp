#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace starling::optimizers::devices {

struct byte_range {
  std::uint64_t first = 0;
  std::uint64_t size = 0;
};

/// The free ranges of an address space. Neighbours are merged, and a request gets the best fit.
///
/// Cost: O(log n) for each call, with n free ranges.
class range_allocator {
 public:
  static constexpr std::uint64_t alignment = 256;  ///< Of every range's start and size.

  /// Frees a range, which is new or has been taken. It must not overlap a free one.
  void add(byte_range range);
  /// The start of the smallest free range that has `size` bytes; the lowest among equals.
  [[nodiscard]] std::optional<std::uint64_t> take(std::uint64_t size);
  /// Takes the range if it is exactly one of the free ones.
  [[nodiscard]] bool take_whole(byte_range range);
  /// The size of the free range that ends at `end`, or 0.
  [[nodiscard]] std::uint64_t free_before(std::uint64_t end) const;

 private:
  void insert(byte_range range);
  void erase(byte_range range);

  std::map<std::uint64_t, std::uint64_t> size_by_first_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> by_size_;  ///< Size and first.
};

}  // namespace starling::optimizers::devices
