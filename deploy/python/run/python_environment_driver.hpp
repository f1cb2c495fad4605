#pragma once

#include <memory>

#include "deploy/python/run/run_errors_driver.hpp"
#include "optimizers/reinforcement/environment.hpp"

namespace starling::python {

/// `make(node)` returns a `starling._gymnasium.Adapter`. An exception in Python is kept in
/// `errors`, which ends the run. Needs the GIL; the factory and its environments take it
/// themselves.
optimizers::environment_factory python_environments(object make, std::shared_ptr<trouble> errors);

}  // namespace starling::python
