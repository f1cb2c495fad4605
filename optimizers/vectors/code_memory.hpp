#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <map>
#include <memory_resource>
#include <utility>

namespace starling::optimizers {

/// Keeps the codes of a store side by side. A search reads hundreds of them at random, and waits
/// for address translation if they are scattered among the originals.
///
/// Blocks have at least 16 bytes. A freed one serves the next code of its size; memory is
/// released on destruction.
class code_memory final : public std::pmr::memory_resource {
  /// A free block begins with the address of the next one of its size.
  void* do_allocate(std::size_t bytes, std::size_t alignment) override {
    void*& first = free_[bytes];
    if (first == nullptr) return chunks_.allocate(bytes, std::max<std::size_t>(alignment, 16));
    void* const block = first;
    std::memcpy(&first, block, sizeof first);
    return block;
  }
  void do_deallocate(void* block, std::size_t bytes, std::size_t /*alignment*/) override {
    void* const next = std::exchange(free_[bytes], block);
    std::memcpy(block, &next, sizeof next);
  }
  [[nodiscard]] bool do_is_equal(const memory_resource& other) const noexcept override {
    return this == &other;
  }

  std::pmr::monotonic_buffer_resource chunks_{std::pmr::new_delete_resource()};
  std::map<std::size_t, void*> free_;
};

}  // namespace starling::optimizers
