# Installs to an empty folder outside the tree, builds a program against it there and runs it.
# Usage: cmake -DBUILD=… -DEXAMPLE=… -DCOMPILER=… -DFLAGS=… -P installed_test.cmake
include(${CMAKE_CURRENT_LIST_DIR}/outside.cmake)

file(COPY "${EXAMPLE}/" DESTINATION "${folder}/source")
run(${CMAKE_COMMAND} --install "${BUILD}" --prefix "${folder}/prefix")
set(headers "${folder}/prefix/include/starling")
if(EXISTS "${headers}/deploy/cli" OR EXISTS "${headers}/actors/core/node")
  fail("headers are installed that are not public")
endif()
# All installed headers compile together.
file(GLOB_RECURSE all_headers "${headers}/*.hpp")
list(TRANSFORM all_headers REPLACE "(.+)" "#include \"\\1\"\n")
file(WRITE "${folder}/all_headers.cpp" ${all_headers})
run("${COMPILER}" -std=c++20 -fsyntax-only "-I${headers}/.." "-I${headers}"
  "${folder}/all_headers.cpp")
# The installed examples need no other header of the library.
set(share "${folder}/prefix/share/starling")
file(GLOB_RECURSE examples "${share}/examples/*.[ch]pp")
foreach(example IN LISTS examples)
  cmake_path(GET example PARENT_PATH beside)
  file(STRINGS "${example}" included REGEX "^#include (\"|<starling/)" ENCODING UTF-8)
  list(TRANSFORM included REPLACE "^#include (\"|<starling/)([^\">]+).*" "\\2")
  foreach(header IN LISTS included)
    if(NOT (EXISTS "${headers}/${header}" OR EXISTS "${share}/${header}"
        OR EXISTS "${beside}/${header}"))
      fail("${example} includes ${header}, which is not installed")
    endif()
  endforeach()
endforeach()
if(NOT COMPILER MATCHES clang AND FLAGS STREQUAL "")  # only the precompiled one gets past this
  file(WRITE "${headers}/deploy/library/starling.hpp" "#error the precompiled header is not used\n")
endif()
run(${CMAKE_COMMAND} -S "${folder}/source" -B "${folder}/build" -G Ninja
  "-DCMAKE_PREFIX_PATH=${folder}/prefix" "-DCMAKE_CXX_COMPILER=${COMPILER}"
  "-DCMAKE_CXX_FLAGS=${FLAGS}" -DCMAKE_BUILD_TYPE=Debug)
run(${CMAKE_COMMAND} --build "${folder}/build")
run("${folder}/build/my_swarm")
# Without optimisation, libstdc++ has assertions. Both ways to link must keep them and pass them.
set(spawning "${CMAKE_CURRENT_LIST_DIR}/spawning")
run(${CMAKE_COMMAND} -S "${spawning}" -B "${folder}/debug" -G Ninja -DCMAKE_BUILD_TYPE=Debug
  "-DCMAKE_PREFIX_PATH=${folder}/prefix" "-DCMAKE_CXX_COMPILER=${COMPILER}"
  "-DCMAKE_CXX_FLAGS=${FLAGS}")
run(${CMAKE_COMMAND} --build "${folder}/debug")
run("${folder}/debug/with_core")
run("${folder}/debug/with_starling")
file(GLOB package "${folder}/prefix/lib*/pkgconfig/starling.pc")
execute_process(COMMAND pkg-config --cflags --libs "${package}" OUTPUT_VARIABLE flags
  COMMAND_ERROR_IS_FATAL ANY)
separate_arguments(flags UNIX_COMMAND "${flags} ${FLAGS}")
run("${COMPILER}" -std=c++20 "${spawning}/main.cpp" ${flags} -o "${folder}/by_pkg_config")
run("${folder}/by_pkg_config")
file(REMOVE_RECURSE "${folder}")
