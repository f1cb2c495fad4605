#pragma once

#include <cstddef>
#include <deque>
#include <mutex>

namespace starling::messages {

/// Keeps freed large blocks for reuse: memory fresh from the kernel costs a fault per page.
///
/// Safe across threads. Memory: at most `bytes_max` of free blocks; the oldest are freed first.
class block_pool {
 public:
  static constexpr std::size_t alignment = 64;
  static constexpr std::size_t default_bytes_max = std::size_t{24} << 20U;

  /// Lets a driver advise the operating system about a block. Null: no advice.
  struct page_advice {
    void (*allocated)(void* memory, std::size_t bytes) = nullptr;  ///< Before its first use.
    void (*freeing)(void* memory, std::size_t bytes) = nullptr;    ///< Its content is obsolete.
  };

  block_pool() = default;
  block_pool(const block_pool&) = delete;
  block_pool& operator=(const block_pool&) = delete;
  ~block_pool() { resize(0); }

  /// An aligned block of at least `bytes`. Throws: bad_alloc.
  [[nodiscard]] void* take(std::size_t bytes);
  /// Returns a block that `take(bytes)` has given.
  void give(void* memory, std::size_t bytes) noexcept;
  /// Changes the limit, and frees what exceeds it.
  void resize(std::size_t bytes_max) noexcept;
  void advise(page_advice advice);
  /// Bytes of the free blocks.
  [[nodiscard]] std::size_t held() const;

 private:
  struct entry {
    void* memory;
    std::size_t bytes;
  };
  void trim(std::unique_lock<std::mutex>& lock) noexcept;

  mutable std::mutex mutex_;
  std::deque<entry> free_;  // the oldest first
  std::size_t held_ = 0;
  std::size_t bytes_max_ = default_bytes_max;
  page_advice advice_;
};

/// The pool of this process's tensors of 64 KiB or more.
block_pool& tensor_pool();

}  // namespace starling::messages
