#include "deploy/python/module_driver.hpp"

namespace starling::python {

// Importing `starling.programs` reports the build option when it finds no functions.
PyMethodDef* program_functions() {
  static PyMethodDef functions[] = {{}};
  return functions;
}

}  // namespace starling::python
