# How the sources of a target are compiled: in which units, and how far they are optimised.

# unit_at_PATH is the name of a unit in units.txt, and unit_level_NAME its optimisation level.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/units.txt)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/units.txt unit_rows REGEX "^[a-z]")
foreach(row IN LISTS unit_rows)
  separate_arguments(row UNIX_COMMAND "${row}")
  list(POP_FRONT row unit quick_level optimised_level)
  if(STARLING_QUICK)
    set(unit_level_${unit} ${quick_level})
  elseif(CMAKE_BUILD_TYPE STREQUAL Release)
    set(unit_level_${unit} ${optimised_level})
  endif()
  foreach(path IN LISTS row)
    if(NOT EXISTS ${PROJECT_SOURCE_DIR}/${path} AND NOT EXISTS ${PROJECT_SOURCE_DIR}/${path}.cpp)
      message(FATAL_ERROR "cmake/units.txt names ${path}, which is neither a folder nor a source")
    endif()
    set(unit_at_${path} ${unit})
  endforeach()
endforeach()

# starling_unit_of(PATH UNIT OPTIONS): the unit of a source, and the options for its level.
# Highway's kernels, where most of the time goes, form a unit of their own. The quick build
# optimises them too, but leaves out their versions for SSE.
function(starling_unit_of path unit_result options_result)
  file(STRINGS ${PROJECT_SOURCE_DIR}/${path} is_kernel REGEX "hwy/foreach_target")
  set(options "")
  if(is_kernel)
    set(unit kernels)
    if(STARLING_QUICK)
      set(options -O2 -ftree-vectorize "-DHWY_BROKEN_TARGETS=(HWY_SSSE3|HWY_SSE4)")
    endif()
  else()
    cmake_path(REMOVE_EXTENSION path)
    while(path AND NOT DEFINED unit_at_${path})
      cmake_path(GET path PARENT_PATH path)
    endwhile()
    set(unit ${unit_at_${path}})
    if(unit_level_${unit})
      set(options ${unit_level_${unit}} -ftree-vectorize)
    endif()
    if(unit_level_${unit} STREQUAL -Og)  # the quick build, outside its numerical loops
      list(APPEND options -D_GLIBCXX_ASSERTIONS)
    endif()
  endif()
  set(${unit_result} ${unit} PARENT_SCOPE)
  set(${options_result} ${options} PARENT_SCOPE)
endfunction()

# starling_write_unit(TARGET UNIT PATHS RESULT): writes a file that includes the sources. Unlike
# CMake's own unity files it has no absolute paths, and its own path is the same in a project that
# includes this one, so ccache serves every clone.
function(starling_write_unit target unit paths result)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(folder ${CMAKE_BINARY_DIR}/${folder}/units/${target})
  list(TRANSFORM paths REPLACE "(.+)" "#include \"\\1\"\n")
  list(JOIN paths "" text)
  if(unit MATCHES "^kernels")
    # Highway reads the file that this macro names once for each instruction set, and every kernel
    # sets it to its own name.
    set(name "#undef HWY_TARGET_INCLUDE\n#define HWY_TARGET_INCLUDE <${unit}.cpp>\n")
    string(CONCAT text "#include \"messages/instruction_sets.hpp\"\n" "${name}"
      "#include \"hwy/foreach_target.h\"\n" "${text}" "${name}")
    set_property(SOURCE ${folder}/${unit}.cpp PROPERTY INCLUDE_DIRECTORIES ${folder})
  endif()
  file(CONFIGURE OUTPUT ${folder}/${unit}.cpp CONTENT "${text}" @ONLY)
  set(${result} ${folder}/${unit}.cpp PARENT_SCOPE)
endfunction()

# starling_join(TARGET): gives each source its level. With STARLING_UNITY, it replaces the sources
# of each unit by one file, so that headers are read and templates instantiated once; their
# file-local names must differ. Sources with options of their own are joined with those that have
# the same. Generated sources, and those with SKIP_UNITY_BUILD_INCLUSION, stay alone.
function(starling_join target)
  get_target_property(sources ${target} SOURCES)
  set(compiled "")
  set(units "")
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE path)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${path} is_generated)
    if(is_generated OR NOT source MATCHES "\\.cpp$")
      list(APPEND compiled ${source})
      continue()
    endif()
    cmake_path(RELATIVE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    starling_unit_of(${path} unit options)
    get_property(own_options SOURCE ${source} PROPERTY COMPILE_OPTIONS)
    get_property(alone SOURCE ${source} PROPERTY SKIP_UNITY_BUILD_INCLUSION)
    get_property(definitions SOURCE ${source} PROPERTY COMPILE_DEFINITIONS)
    if(alone OR definitions OR NOT STARLING_UNITY)
      set_property(SOURCE ${source} PROPERTY COMPILE_OPTIONS ${options} ${own_options})
      list(APPEND compiled ${source})
      continue()
    endif()
    string(MAKE_C_IDENTIFIER "${unit}${own_options}" unit)
    list(APPEND units ${unit})
    list(APPEND paths_${unit} ${path})
    set(options_${unit} ${options} ${own_options})
  endforeach()
  list(REMOVE_DUPLICATES units)
  foreach(unit IN LISTS units)
    starling_write_unit(${target} ${unit} "${paths_${unit}}" file)
    set_property(SOURCE ${file} PROPERTY COMPILE_OPTIONS ${options_${unit}})
    list(APPEND compiled ${file})
  endforeach()
  set_property(TARGET ${target} PROPERTY SOURCES ${compiled})
endfunction()

# starling_units(TARGET): joins at the end of the current CMakeLists.txt, when the target has all
# its sources and they have their options.
function(starling_units target)
  cmake_language(EVAL CODE "cmake_language(DEFER CALL starling_join ${target})")
endfunction()
