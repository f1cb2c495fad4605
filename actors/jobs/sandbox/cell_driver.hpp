#pragma once

#include <span>

#include "actors/jobs/sandbox/task_run.hpp"

// The process in which one task runs. It reads and writes its standard streams and maps memory;
// the kernel refuses it all else.

namespace starling::actors {

/// PROGRAM --cell ENGINE MEMORY_MB sum|bytes NAME, where ENGINE and NAME are `interpreter` and the
/// entry, `compiled` and a shared object, or `native` and a task. The engine `translator` ignores
/// NAME and answers a metered module with its C source.
inline constexpr std::string_view cell_word = "--cell";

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
