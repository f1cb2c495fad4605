#pragma once

#include <vector>

namespace starling::actors {

struct task_source {
  const char* name;
  const char* text;
};

/// The C files that are compiled with every translated module. runtime.cmake defines this.
std::vector<task_source> task_sources();

}  // namespace starling::actors
