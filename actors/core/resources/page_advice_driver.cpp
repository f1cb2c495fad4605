#include "actors/core/resources/page_advice_driver.hpp"

#include <cstddef>
#include <memory>

#include <sys/mman.h>
#include <unistd.h>

namespace starling::actors {

namespace {

constexpr std::size_t huge_page_bytes = std::size_t{2} << 20U;

/// Only about the pages that lie wholly in the block. Advice may be declined, which is harmless.
void advise_pages(void* memory, std::size_t bytes, int advice) {
  static const auto page = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  if (bytes < huge_page_bytes || std::align(page, page, memory, bytes) == nullptr) return;
  ::madvise(memory, bytes / page * page, advice);
}

}  // namespace

messages::block_pool::page_advice huge_page_advice() {
  return {[](void* memory, std::size_t bytes) { advise_pages(memory, bytes, MADV_HUGEPAGE); },
          [](void* memory, std::size_t bytes) { advise_pages(memory, bytes, MADV_DONTNEED); }};
}

}  // namespace starling::actors
