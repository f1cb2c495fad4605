# The Python package `starling`, ready for PYTHONPATH in the build folder's python/.
if(NOT Python3_EXECUTABLE AND EXISTS /usr/bin/python3)
  set(Python3_EXECUTABLE /usr/bin/python3)  # not what a version manager puts before it
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter Development.Module)

set(package ${PROJECT_BINARY_DIR}/python/starling)
file(GLOB drivers CONFIGURE_DEPENDS *_driver.cpp */*_driver.cpp)
Python3_add_library(starling_python MODULE ${drivers})
set_target_properties(starling_python PROPERTIES
  OUTPUT_NAME _native.abi3 CXX_VISIBILITY_PRESET hidden LIBRARY_OUTPUT_DIRECTORY ${package})
target_compile_definitions(starling_python PRIVATE Py_LIMITED_API=0x030A0000)
target_link_libraries(starling_python PRIVATE starling_build starling::deploy)
# A wheel has the libraries beside it; by DT_RPATH they find each other, too.
target_link_options(starling_python PRIVATE -Wl,--disable-new-dtags)
set_target_properties(starling_python PROPERTIES BUILD_RPATH "$ORIGIN/libs")

file(GLOB sources CONFIGURE_DEPENDS starling/*.py starling/*.pyi starling/py.typed)
foreach(source IN LISTS sources)
  cmake_path(GET source FILENAME name)
  configure_file(${source} ${package}/${name} COPYONLY)
endforeach()

if(STARLING_INSTALL)
  set(modules lib/python3/dist-packages)
  install(TARGETS starling_python LIBRARY DESTINATION ${modules}/starling COMPONENT python)
  install(DIRECTORY starling DESTINATION ${modules} COMPONENT python)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE COMPONENT python
    DESTINATION share/doc/python3-starling RENAME copyright)
endif()
