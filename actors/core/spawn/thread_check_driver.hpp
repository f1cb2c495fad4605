#pragma once

#include <cstddef>
#include <future>
#include <memory>
#include <new>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include <sys/mman.h>

#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

/// Throws unless that many more threads can exist at once. CAF 0.17 hangs in the constructor of an
/// actor system that can start only some of its threads.
inline void require_threads(std::size_t count) {
  // glibc aborts if a new thread finds no memory for its thread-local objects.
  constexpr std::size_t spare_bytes = std::size_t{8} << 20U;
  // Not from malloc, which may keep freed memory where only this thread can use it.
  void* const mapped =
      ::mmap(nullptr, spare_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (mapped == MAP_FAILED) throw std::bad_alloc();
  const auto unmap = [](void* first) { ::munmap(first, spare_bytes); };
  const std::unique_ptr<void, decltype(unmap)> spare(mapped, unmap);
  messages::first_failure ignored;
  std::vector<std::jthread> started;
  started.reserve(count);
  std::promise<void> release;  // its end wakes them before they are joined
  const auto released = release.get_future().share();
  try {
    while (started.size() < count) {
      started.push_back(
          messages::start_thread(messages::record_in(ignored), [released] { released.wait(); }));
    }
  } catch (const std::system_error&) {
    throw std::runtime_error("only " + std::to_string(started.size()) + " of " +
                             std::to_string(count) +
                             " threads can start; use fewer, or allow more memory (ulimit -v) or "
                             "processes (ulimit -u, or the container's limit)");
  }
}

}  // namespace starling::actors
