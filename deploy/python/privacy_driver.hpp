#pragma once

#include <memory>

#include "deploy/python/object_driver.hpp"
#include "optimizers/privacy/training/private_steps.hpp"

namespace starling::python {

/// A dict with the public settings of `steps`, and under "handle" the first argument of
/// `private_step_begin` and `private_step_finish`. Needs the GIL.
object dict_of(const std::shared_ptr<optimizers::private_steps>& steps);

}  // namespace starling::python
