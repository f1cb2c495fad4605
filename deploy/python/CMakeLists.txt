# The Python package `starling`, ready for PYTHONPATH in the build folder's python/.
set(Python3_FIND_UNVERSIONED_NAMES FIRST)  # `python3` on PATH, if it is new enough
find_package(Python3 3.12 REQUIRED COMPONENTS Interpreter Development.Module)

set(package ${PROJECT_BINARY_DIR}/python/starling)
file(GLOB drivers CONFIGURE_DEPENDS *_driver.cpp */*_driver.cpp)
if(NOT STARLING_ONNX)
  list(FILTER drivers EXCLUDE REGEX "/programs/(conversions|programs|recorder)_driver\\.cpp$")
endif()
if(NOT STARLING_KNOWLEDGE)
  list(FILTER drivers EXCLUDE REGEX "/agent_driver\\.cpp$")
endif()
if(NOT STARLING_FEDERATION)
  list(FILTER drivers EXCLUDE REGEX "/federation_driver\\.cpp$")
endif()
Python3_add_library(starling_python MODULE ${drivers})
set_target_properties(starling_python PROPERTIES
  OUTPUT_NAME _native.abi3 CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${package})
target_compile_definitions(starling_python PRIVATE Py_LIMITED_API=0x030C0000
  STARLING_VERSION="${PROJECT_VERSION}"
  STARLING_FEDERATION=$<BOOL:${STARLING_FEDERATION}>
  STARLING_KNOWLEDGE=$<BOOL:${STARLING_KNOWLEDGE}> STARLING_ONNX=$<BOOL:${STARLING_ONNX}>)
target_link_libraries(starling_python PRIVATE starling_build starling::deploy)
starling_units(starling_python)

# The module has a hidden copy of OpenBLAS, and calls its own functions whatever else the process
# has loaded: see blas/README.md. Every other target keeps the shared library.
find_library(OPENBLAS_ARCHIVE libopenblas.a HINTS ${OPENBLAS_LIBRARY_DIRS} REQUIRED)
find_library(GFORTRAN_LIBRARY NAMES libgfortran.so.5 gfortran REQUIRED)  # for its LAPACK
get_target_property(shared_blas PkgConfig::OPENBLAS INTERFACE_LINK_LIBRARIES)
set(is_module $<STREQUAL:$<TARGET_PROPERTY:NAME>,starling_python>)
set_property(TARGET PkgConfig::OPENBLAS PROPERTY INTERFACE_LINK_LIBRARIES
  "$<IF:${is_module},${OPENBLAS_ARCHIVE};${GFORTRAN_LIBRARY},${shared_blas}>")
target_link_options(starling_python PRIVATE LINKER:--as-needed
  LINKER:--exclude-libs,libopenblas.a LINKER:--wrap=getenv LINKER:-Bsymbolic-functions
  LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/starling
  starling/*.py starling/*.pyi starling/py.typed)
list(TRANSFORM sources PREPEND ${package}/ OUTPUT_VARIABLE copies)
foreach(source IN LISTS sources)
  add_custom_command(OUTPUT ${package}/${source} DEPENDS starling/${source} VERBATIM
    COMMAND ${CMAKE_COMMAND} -E copy ${CMAKE_CURRENT_SOURCE_DIR}/starling/${source}
      ${package}/${source})
endforeach()
add_custom_target(starling_python_sources DEPENDS ${copies})
add_dependencies(starling_python starling_python_sources)

# The contents of a wheel, for pyproject.toml and make_wheel.py.
if(TARGET starling)
  set(wheel COMPONENT wheel EXCLUDE_FROM_ALL)
  install(TARGETS starling_python LIBRARY DESTINATION starling ${wheel})
  install(TARGETS starling RUNTIME DESTINATION starling/bin ${wheel})
  if(NOT SKBUILD)  # which adds the sources itself, or links to them
    install(DIRECTORY starling DESTINATION . ${wheel} FILES_MATCHING PATTERN *.py PATTERN *.pyi
      PATTERN py.typed PATTERN __pycache__ EXCLUDE PATTERN .* EXCLUDE)
  endif()
endif()
