#pragma once

#include <cstddef>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "messages/threads/thread_driver.hpp"

namespace starling::actors {

/// Throws unless that many more threads can exist at once. CAF 0.17 hangs in the constructor of an
/// actor system that can start only some of its threads.
inline void require_threads(std::size_t count) {
  // glibc aborts if a new thread finds no memory for its thread-local objects.
  constexpr std::size_t spare_bytes = std::size_t{8} << 20U;
  const auto spare = std::make_unique_for_overwrite<char[]>(spare_bytes);  // NOLINT(*-c-arrays)
  *static_cast<volatile char*>(spare.get()) = 0;  // or the allocation is removed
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
