#include "optimizers/core/machine/blas_buffers.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

// OpenBLAS exports these without declaring them. A buffer that is freed stays mapped for reuse.
extern "C" {
[[gnu::weak]] void* blas_memory_alloc(int position);
[[gnu::weak]] void blas_memory_free(void* buffer);
}

namespace starling::optimizers {

messages::result<std::size_t, memory_shortage> reserve_blas_buffers(
    std::size_t threads, const available_memory& available) {
  constexpr std::uint64_t blas_buffer_bytes = std::uint64_t{129} << 20U;
  constexpr std::size_t blas_buffers_max = 64;  // within the table of every build
  static std::atomic<std::size_t> mapped{0};
  const bool limited = available.limit.starts_with("ulimit") && blas_memory_alloc != nullptr;
  if (!limited) return threads;
  if (mapped == 0 && available.bytes < blas_buffer_bytes) {
    return messages::failure{memory_shortage{blas_buffer_bytes, available}};
  }
  const std::size_t fitting = mapped + available.bytes / 2 / blas_buffer_bytes;
  const auto count = std::clamp<std::size_t>(std::min(threads, fitting), 1, blas_buffers_max);
  std::vector<void*> buffers(count);
  for (auto& buffer : buffers) buffer = blas_memory_alloc(0);
  for (auto* buffer : buffers) blas_memory_free(buffer);
  mapped = std::max(mapped.load(), count);
  return count;
}

}  // namespace starling::optimizers
