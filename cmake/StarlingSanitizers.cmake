# What STARLING_SANITIZE and STARLING_FUZZ add to every target. `sanitizer_options` lists the
# compiler's options, which a precompiled header needs too.
set(sanitizer_options "")
if(NOT STARLING_SANITIZE)
  return()
endif()

# CAF's headers bind references to null pointers in unevaluated corners: that one check stays off.
set(sanitizer_options -fsanitize=${STARLING_SANITIZE} -fno-sanitize=null -fno-sanitize-recover=all
  -fno-omit-frame-pointer -g1)
add_link_options(-fsanitize=${STARLING_SANITIZE})
if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # Relative to the build folder, so that the compiler cache serves every clone.
  file(RELATIVE_PATH unchecked ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_LIST_DIR}/unchecked_code.txt)
  list(APPEND sanitizer_options -fsanitize-ignorelist=${unchecked})
endif()
if(STARLING_FUZZ)
  list(APPEND sanitizer_options -fsanitize-coverage=inline-8bit-counters,pc-table,trace-cmp
    -fsanitize-coverage-ignorelist=${unchecked} -ffunction-sections -fdata-sections)
endif()
add_compile_options(${sanitizer_options})
