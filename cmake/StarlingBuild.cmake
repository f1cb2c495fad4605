# How everything is compiled: C++23, warnings as errors, ccache where present, sanitizers by name.
set(CMAKE_CXX_STANDARD 23)  # the installed headers and the firmware need only C++20
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the scan reads every unit twice
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

set(STARLING_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, for example address,undefined")
# Warnings are errors in the builds that are tested. A warning that another compiler adds must not
# stop a user's build. Where GCC 16 optimises everything, it reports bounds that are not exceeded.
option(STARLING_QUICK "Optimise the numerical code only: builds sooner, runs slower" OFF)
set(strict OFF)
if(STARLING_QUICK AND "${CMAKE_CXX_COMPILER_VERSION} ${CMAKE_SYSTEM_PROCESSOR} ${CMAKE_CXX_FLAGS}"
    STREQUAL "16.2.0 x86_64 ")
  set(strict ON)
endif()
option(STARLING_WARNINGS_AS_ERRORS "Treat warnings as errors" ${strict})
option(STARLING_UNITY "Compile many sources as one unit" ON)

# What `starling version` reports, and what packages require.
if(STARLING_QUICK OR STARLING_SANITIZE OR NOT CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo)$")
  set(STARLING_OPTIMISED 0 CACHE INTERNAL "")
else()
  set(STARLING_OPTIMISED 1 CACHE INTERNAL "")
endif()

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER "${CCACHE_PROGRAM}")
  if(SKBUILD)  # what `build` in deploy/packages.sh sets
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER
      env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1)
  endif()
endif()

add_library(starling_build INTERFACE)
target_compile_options(starling_build INTERFACE
  -Wall -Wextra -Wconversion
  # In a unity unit a file sees its neighbours' names, and GCC takes it for a header.
  $<$<NOT:$<BOOL:${STARLING_UNITY}>>:-Wshadow>
  $<$<AND:$<BOOL:${STARLING_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wshadow=local -Wno-subobject-linkage>
  # It reports every lookup that takes a temporary key and returns a reference.
  $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-reference>
  # To GCC a changed sign is no conversion.
  $<$<CXX_COMPILER_ID:Clang>:-Wno-sign-conversion>
  $<$<BOOL:${STARLING_WARNINGS_AS_ERRORS}>:-Werror>)
if(STARLING_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Collects its garbage after 400 MB, not after 128.
  target_compile_options(starling_build INTERFACE --param=ggc-min-heapsize=400000)
endif()
include(StarlingSanitizers)
