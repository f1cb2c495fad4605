# Embeds the C runtime of the wabt that is linked in, because generated C works only with the
# runtime of its own version. Its files differ between versions, so they are listed by name.
find_path(WABT_INCLUDE_DIR wabt/c-writer.h REQUIRED)
file(GLOB wabt_runtime ${WABT_INCLUDE_DIR}/../src/wasm2c/wasm-rt*)  # Debian's complete copy
if(NOT wabt_runtime)
  file(GLOB wabt_runtime
    ${WABT_INCLUDE_DIR}/wasm-rt*.h ${WABT_INCLUDE_DIR}/../share/wabt/wasm2c/wasm-rt*)
endif()
if(NOT wabt_runtime MATCHES "wasm-rt-impl\\.c")
  message(FATAL_ERROR "wasm-rt-impl.c is missing from the wabt in ${WABT_INCLUDE_DIR}/..")
endif()

set(task_sources "")
foreach(file IN LISTS wabt_runtime ITEMS ${CMAKE_CURRENT_LIST_DIR}/compiled_task.c)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  cmake_path(GET file FILENAME name)
  file(READ ${file} text)
  string(APPEND task_sources "{\"${name}\", R\"embedded(${text})embedded\"},\n")
endforeach()
set(generated ${CMAKE_CURRENT_BINARY_DIR}/jobs/sandbox/task_sources.cpp)
file(CONFIGURE OUTPUT ${generated} @ONLY CONTENT [[
#include "actors/jobs/sandbox/task_sources.hpp"
std::vector<starling::actors::task_source> starling::actors::task_sources() {
  return {@task_sources@};
}
]])
target_sources(starling_actors PRIVATE ${generated})
