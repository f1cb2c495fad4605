#pragma once

#include <span>

#include "actors/jobs/sandbox/task_run.hpp"

// The process in which one task runs. It reads and writes its standard streams and maps memory;
// the kernel refuses it all else.

namespace starling::actors {

/// Before the bytes of each request and answer. The interpreter's first request is its module, and
/// is answered with the metered one.
struct cell_head {
  std::uint64_t bytes = 0;
  std::uint64_t instructions = 0;  ///< That it may take; that it has taken.
  std::uint64_t peak_memory_bytes = 0;
  std::uint64_t status = 0;
};

/// `words`: the four after `cell_word`. Ends the process when its input ends.
[[noreturn]] void be_cell(std::span<char*, 4> words, const native_tasks& own);

}  // namespace starling::actors
