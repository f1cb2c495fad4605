#pragma once

#include "actors/jobs/sandbox/task_run.hpp"

namespace starling::actors {

/// Rewrites a module, binary or text, so that it keeps its limits on any engine. Each function and
/// each turn of a loop pays for its instructions in advance, skipped ones too, and growth beyond
/// the memory traps. It then exports `place(bytes) → ptr`, `run(ptr, length) → i64`, `memory`, and
/// the globals `fuel` and `grown`, which are negative when that has run out.
///
/// Throws: task_outcome, where it is invalid, imports anything, or begins with too much memory.
std::string metered(std::string_view module, const module_form& form);

/// wabt's interpreter, for what `metered` has returned.
wasm_engine interpreted(const std::string& module);

/// Translates what `metered` has returned into C: the text of task.h, a zero byte, and the text of
/// task.c, which compiled_task.c includes.
///
/// Throws: task_outcome if wabt cannot translate it.
std::string translated_to_c(const std::string& module);

}  // namespace starling::actors
