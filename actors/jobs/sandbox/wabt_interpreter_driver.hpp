#pragma once

#include "actors/jobs/sandbox/module_run.hpp"

namespace starling::actors {

/// wabt's interpreter, for a module that `metered` has returned.
task_engine interpreted(const std::string& module);

}  // namespace starling::actors
