#include "deploy/python/module_driver.hpp"

#include "deploy/python/arrays_driver.hpp"

// NOLINTNEXTLINE(readability-identifier-naming,bugprone-reserved-identifier): CPython's name
PyMODINIT_FUNC PyInit__native() {
  using namespace starling::python;
  static PyModuleDef definition = {PyModuleDef_HEAD_INIT,
                                   "_native",
                                   "The C++ runtime behind the package starling.",
                                   -1,
                                   nullptr,
                                   nullptr,
                                   nullptr,
                                   nullptr,
                                   nullptr};
  try {
    import_numpy();
    auto native = object::steal(PyModule_Create(&definition));
    for (PyMethodDef* functions : {run_functions(), handle_functions(), aggregation_functions(),
                                   data_functions(), model_functions(), calls_functions(),
                                   jobs_functions(), peer_functions(), options_functions(),
#if STARLING_KNOWLEDGE
                                   agent_functions(),
#endif
#if STARLING_FEDERATION
                                   federation_functions(),
#endif
#if STARLING_ONNX
                                   program_functions(),
#endif
                                   privacy_functions()}) {
      if (PyModule_AddFunctions(native.get(), functions) != 0) throw python_error();
    }
    if (PyModule_AddStringConstant(native.get(), "version", STARLING_VERSION) != 0)
      throw python_error();
    return native.release();
  } catch (...) {
    raise_current_exception();
    return nullptr;
  }
}
