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
  "-DCMAKE_CXX_FLAGS=${FLAGS}")
run(${CMAKE_COMMAND} --build "${folder}/build")
run("${folder}/build/my_swarm")
file(REMOVE_RECURSE "${folder}")
