# Another project fetches this one with Git, builds a program against it and runs it.
# Usage: cmake -DSOURCE=… -DBUILD=… -P fetched_test.cmake
include(${CMAKE_CURRENT_LIST_DIR}/outside.cmake)
execute_process(COMMAND git -C "${SOURCE}" rev-parse HEAD OUTPUT_VARIABLE commit
  OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT commit)
  message("skipped: ${SOURCE} is no Git repository")
  return()
endif()

set(settings "-DSTARLING_REPOSITORY=file://${SOURCE}" -DSTARLING_COMMIT=${commit}
  "-DEXAMPLE=${SOURCE}/examples/project" "-DFETCHCONTENT_BASE_DIR=${folder}")
same_settings(CMAKE_BUILD_TYPE CMAKE_CXX_COMPILER CMAKE_C_COMPILER STARLING_SANITIZE STARLING_UNITY)
run(${CMAKE_COMMAND} -S "${CMAKE_CURRENT_LIST_DIR}/fetching" -B "${folder}/build" -G Ninja
  ${settings})
foreach(option STARLING_PROGRAM STARLING_TESTS STARLING_EXAMPLES STARLING_INSTALL)
  file(STRINGS "${folder}/build/CMakeCache.txt" disabled REGEX "^${option}:BOOL=OFF$")
  if(NOT disabled)
    fail("${option} is on in a project that includes this one")
  endif()
endforeach()

# From a build folder as far from the sources as here, the compile cache knows the units.
set(build "${folder}/starling-src/build/outside")
run(${CMAKE_COMMAND} -S "${CMAKE_CURRENT_LIST_DIR}/fetching" -B "${build}" -G Ninja
  ${settings} -DFETCHCONTENT_FULLY_DISCONNECTED=ON)
set(ENV{CCACHE_BASEDIR} "${folder}/starling-src")
set(ENV{CCACHE_NOHASHDIR} 1)
run(${CMAKE_COMMAND} --build "${build}")
run("${build}/my_swarm")
file(REMOVE_RECURSE "${folder}")
