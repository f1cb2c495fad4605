# For `tests/run.sh --core`: the unit tests that need no module, linked with the core alone.
file(GLOB_RECURSE candidates CONFIGURE_DEPENDS messages/*_test.cpp aggregation/*_test.cpp
  optimizers/core/*_test.cpp actors/core/*_test.cpp)
# These reach a module through a registry or another test's header.
list(FILTER candidates EXCLUDE REGEX
  "/(work_tracker|memory_forecast|prepare|load|class_weights)_test.cpp$")
set(sources ${candidates})
foreach(source IN LISTS candidates)
  file(STRINGS ${source} included REGEX "^#include \"")
  list(TRANSFORM included REPLACE "^#include \"(tests/)?([^\"]*).*" "\\2")
  foreach(header IN LISTS included)
    starling_module_of(${PROJECT_SOURCE_DIR}/${header} module)
    if(NOT module STREQUAL core)
      list(REMOVE_ITEM sources ${source})
    endif()
  endforeach()
endforeach()
starling_joined_sources(core_tests units SOURCES ${sources})
add_executable(core_tests EXCLUDE_FROM_ALL ${units} $<TARGET_OBJECTS:starling_test_main>)
target_link_libraries(core_tests PRIVATE starling_core starling_build doctest::doctest
  starling_msgpack nlohmann_json::nlohmann_json hwy::hwy PkgConfig::OPENBLAS)
