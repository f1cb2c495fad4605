#pragma once

#include <string>

namespace starling::actors {

/// Translates a module that `metered` has returned into C: the text of task.h, a zero byte, and the
/// text of task.c, which compiled_task.c includes.
///
/// Throws: task_outcome if wabt cannot translate it.
std::string translated_to_c(const std::string& module);

}  // namespace starling::actors
