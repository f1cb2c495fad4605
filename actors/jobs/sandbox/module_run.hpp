#pragma once

#include "actors/jobs/sandbox/task_run.hpp"

// Where a module's input goes, and what the end of a run means.
//
// An exported `alloc` says where the input goes. Without one, it goes into new pages. An allocator
// that asks for the size of its memory would take those pages for its heap, so from such a module
// they are hidden: they lie beyond a gap, and `memory.size` and `memory.grow` see only the pages
// below. A run that fills its gap starts again with a larger one.
//
// Also read as C++17, which the headers of wabt need.

namespace starling::actors {

inline constexpr std::uint32_t wasm_page_bytes = 1 << 16;
inline constexpr std::uint32_t wasm_pages_per_mb = 16;

/// A placement is the size of the gap in pages, or one of these.
/// The input's pages are not hidden, and `alloc` may return the address 0.
inline constexpr std::uint32_t placement_plain = 0xffffffff;
/// The run ends after `alloc`.
inline constexpr std::uint32_t placement_probe = 0xfffffffe;

/// Why a metered module has stopped for lack of memory.
enum class memory_fault : std::int32_t {
  none = 0,
  job_limit = -1,     ///< It has reached `memory_mb`.
  module_limit = -2,  ///< It has reached the maximum that it declares.
  gap_full = -3,      ///< It has grown up to its hidden input.
  null_address = -4,  ///< Its `alloc` has returned 0.
};

/// Runs metered modules.
struct task_engine {
  wasm_engine run;
  /// Erases the memory of the last run, and returns it to the system if it is large.
  std::function<void()> release;
};

/// Computes one shard. The outcome depends only on the module and the arguments.
///
/// Cost: one run; up to five if the input is hidden, each with all the `fuel`.
task_outcome run_module(const wasm_engine& engine, const module_form& form, std::string_view input,
                        std::uint64_t fuel);

}  // namespace starling::actors
