# How the sources of a target are compiled: in which units, and how far they are optimised.

# starling_quick_options(TARGET): with STARLING_QUICK, libraries with numerical loops are optimised
# a little and the others hardly. Highway's kernels, where most of the time goes, get -O2,
# but no versions for processors older than AVX2.
function(starling_quick_options target)
  if(NOT STARLING_QUICK)
    return()
  endif()
  if(target MATCHES "^starling_(aggregation|optimizers)$")
    target_compile_options(${target} PRIVATE -w -O1 -ftree-vectorize)
  else()
    target_compile_options(${target} PRIVATE -w -Og)
  endif()
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    file(STRINGS ${source} kernel REGEX "hwy/foreach_target")
    if(kernel)
      set_source_files_properties(${source} PROPERTIES
        COMPILE_FLAGS -O2 COMPILE_DEFINITIONS "HWY_BROKEN_TARGETS=(HWY_SSSE3|HWY_SSE4)")
    endif()
  endforeach()
endfunction()

# starling_unit_of(SOURCE RESULT): the unit that a source is compiled in. That is its optional part,
# or else its area: a folder such as actors/host with the folders below it. RESULT is empty for a
# source that is compiled alone: one that is generated or has options of its own, and Highway's
# kernels, which include their own file several times.
function(starling_unit_of source result)
  set(${result} "" PARENT_SCOPE)
  cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE file)
  cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${file} is_generated)
  if(is_generated OR NOT source MATCHES "\\.cpp$")
    return()
  endif()
  file(STRINGS ${file} is_kernel REGEX "hwy/foreach_target")
  get_source_file_property(options ${source} COMPILE_OPTIONS)
  get_source_file_property(definitions ${source} COMPILE_DEFINITIONS)
  if(is_kernel OR options OR definitions)
    return()
  endif()
  get_source_file_property(unit ${source} STARLING_PART)
  if(NOT unit)
    cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    cmake_path(GET file PARENT_PATH folder)
    string(REGEX MATCH "^[^/]+(/[^/]+)?" unit ${folder})
  endif()
  string(MAKE_C_IDENTIFIER ${unit} unit)
  set(${result} ${unit} PARENT_SCOPE)
endfunction()

# starling_join(TARGET): replaces the sources of each unit by one file that includes them, so that
# their headers are read once; their file-local names must differ. Units of fewer than six sources
# are merged. Unlike CMake's own unity files, these have no absolute paths, so ccache serves
# every clone.
function(starling_join target)
  get_target_property(sources ${target} SOURCES)
  set(compiled "")
  foreach(source IN LISTS sources)
    starling_unit_of(${source} unit)
    if(unit)
      cmake_path(ABSOLUTE_PATH source)
      cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
      list(APPEND units ${unit})
      list(APPEND includes_${unit} "#include \"${source}\"\n")
    else()
      list(APPEND compiled ${source})
    endif()
  endforeach()
  list(REMOVE_DUPLICATES units)
  foreach(unit IN LISTS units)
    list(LENGTH includes_${unit} count)
    if(count LESS 6)
      list(APPEND includes_small_areas ${includes_${unit}})
      unset(includes_${unit})
    endif()
  endforeach()
  foreach(unit IN LISTS units ITEMS small_areas)
    if(includes_${unit})
      set(file ${CMAKE_CURRENT_BINARY_DIR}/units/${target}/${unit}.cpp)
      list(JOIN includes_${unit} "" includes)
      file(CONFIGURE OUTPUT ${file} CONTENT "${includes}" @ONLY)
      list(APPEND compiled ${file})
    endif()
  endforeach()
  set_property(TARGET ${target} PROPERTY SOURCES ${compiled})
endfunction()

# starling_join_later(TARGET): with STARLING_UNITY, joins at the end of the current CMakeLists.txt,
# when the target has all its sources and they have their options.
function(starling_join_later target)
  if(STARLING_UNITY)
    cmake_language(EVAL CODE "cmake_language(DEFER CALL starling_join ${target})")
  endif()
endfunction()

# starling_units(TARGET): all of the above.
function(starling_units target)
  if(target MATCHES "^starling_(deploy|program)$")  # little arithmetic, and -O3 compiles slowly
    target_compile_options(${target} PRIVATE "$<$<CONFIG:Release>:-O2;-ftree-vectorize>")
  endif()
  starling_quick_options(${target})
  starling_join_later(${target})
  if(STARLING_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    # Collects its garbage after 400 MB, not after 128.
    target_compile_options(${target} PRIVATE --param ggc-min-heapsize=400000)
  endif()
endfunction()
