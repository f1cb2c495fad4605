#pragma once

#include "actors/jobs/sandbox/task_run.hpp"

namespace starling::actors {

/// The exports of a metered module, in their order.
enum class metered_export : std::size_t {
  memory,
  fuel,   ///< An i64 global: the instructions that are left. Negative once they have run out.
  fault,  ///< An i32 global: a `memory_fault`.
  gap,    ///< An i32 global: `module_end::gap_pages`.
  place,  ///< (bytes, placement) → address: initializes the module and makes room for the input.
  run,    ///< (address, bytes) → i64: calls the entry point.
};

/// Rewrites a module, binary or text, so that it keeps its limits on any engine, and gives it the
/// exports above. Growth beyond the memory limit traps.
///
/// Throws: task_outcome if it is invalid, imports anything, or begins with too much memory.
std::string metered(std::string_view module, const module_form& form);

}  // namespace starling::actors
