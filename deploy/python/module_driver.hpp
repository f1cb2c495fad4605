#pragma once

#include "deploy/python/object_driver.hpp"

// The function tables of `starling._native`, each ended by an empty entry. starling/_native.pyi
// has the signatures.

namespace starling::python {

PyMethodDef* run_functions();
PyMethodDef* handle_functions();
PyMethodDef* options_functions();
PyMethodDef* aggregation_functions();
PyMethodDef* data_functions();
PyMethodDef* model_functions();
PyMethodDef* calls_functions();
PyMethodDef* jobs_functions();
PyMethodDef* peer_functions();
PyMethodDef* agent_functions();
PyMethodDef* federation_functions();
PyMethodDef* privacy_functions();
PyMethodDef* program_functions();

}  // namespace starling::python
