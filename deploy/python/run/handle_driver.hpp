#pragma once

#include <memory>

#include "deploy/library/running_swarm.hpp"
#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// What the functions `handle_*` of the module take as their first argument.
object handle_capsule(std::shared_ptr<running_swarm> handle);

}  // namespace starling::python
