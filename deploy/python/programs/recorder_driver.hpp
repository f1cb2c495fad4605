#pragma once

#include "deploy/python/object_driver.hpp"

namespace starling::python {

/// Arguments: name, body, setup. Returns the recorded file. The two functions get a graph's handle.
object program_build(const object& arguments);

/// Calls a function of the recorder. Arguments: handle, the function's name, the caller's file and
/// line, and the function's arguments, with `self` first. Returns the names of the new values.
object program_record(const object& arguments);

}  // namespace starling::python
