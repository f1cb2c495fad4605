#pragma once

#include <functional>
#include <memory>

#include "actors/core/reports/run_result.hpp"
#include "deploy/python/run/run_errors_driver.hpp"

namespace starling::python {

/// Calls `run` on another thread and waits for it without the GIL, listening for Ctrl-C.
///
/// After an exception or Ctrl-C, the calls that are under way are interrupted. If one is blocked
/// outside Python code, the run is left to end in the background, so `run` must own what it uses.
///
/// Throws: what `errors` has kept, else what `run` throws.
run_result run_on_thread(std::function<run_result()> run, trouble& errors);

}  // namespace starling::python
