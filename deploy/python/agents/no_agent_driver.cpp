// Replaces the agents in a build with STARLING_KNOWLEDGE=OFF.

#include <stdexcept>

#include "deploy/python/module_driver.hpp"

namespace starling::python {

namespace {

object agents_are_left_out(const object& /*arguments*/) {
  throw std::runtime_error(
      "agents are not in this build; configure it with -DSTARLING_KNOWLEDGE=ON");
}

}  // namespace

PyMethodDef* agent_functions() {
  static PyMethodDef functions[] = {function_entry<agents_are_left_out>("agent_open"),
                                    function_entry<agents_are_left_out>("agent_sea"),
                                    {}};
  return functions;
}

}  // namespace starling::python
