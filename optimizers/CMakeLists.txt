# OpenBLAS itself, not Debian's libblas.so.3 alternative: the alternative may be the slow reference.
pkg_check_modules(OPENBLAS REQUIRED IMPORTED_TARGET GLOBAL openblas)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET GLOBAL libutf8proc)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET GLOBAL expat)
pkg_check_modules(ZIP REQUIRED IMPORTED_TARGET GLOBAL libzip)
find_package(nlohmann_json CONFIG REQUIRED)

starling_library(optimizers
  EXCEPT backends/torch/torch_model_driver ALSO core/kernels/blas_threads_driver.cpp
  DEPENDS starling::messages ZLIB::ZLIB PkgConfig::OPENBLAS PkgConfig::UTF8PROC
    PkgConfig::EXPAT PkgConfig::ZIP)
target_link_libraries(starling_optimizers PRIVATE hwy::hwy yaml-cpp PkgConfig::LZ4
  $<BUILD_INTERFACE:starling_msgpack>
  $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# The headers alone: its library is a wrapper around the libblas.so.3 alternative.
target_include_directories(starling_optimizers SYSTEM PRIVATE ${ARMADILLO_INCLUDE_DIRS})

# Square roots over whole vectors: errno, which nobody reads, would keep them scalar.
set_source_files_properties(core/gradient/adam.cpp PROPERTIES COMPILE_OPTIONS -fno-math-errno)

if(STARLING_PICTURES)
  target_link_libraries(starling_optimizers PUBLIC PkgConfig::PICTURES)
endif()
if(STARLING_ONNX)  # headers only, and in none of ours
  target_include_directories(starling_optimizers SYSTEM PRIVATE ${PROTOZERO_INCLUDE_DIR})
endif()

if(STARLING_DEVICES AND STARLING_SHELLS)
  starling_embed_all(starling_optimizers backends/devices/kernels cl)
  # So an edit of a kernel compiles one small file.
  set_source_files_properties(backends/devices/runtime/kernel_files_driver.cpp
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endif()

starling_modules(starling_optimizers optimizers::registry)
