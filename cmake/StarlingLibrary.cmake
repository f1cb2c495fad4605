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

# starling_units(TARGET): with STARLING_UNITY a folder and those below are one unit, and a library's
# small folders another, so that what they include is read once; what its sources name for
# themselves must differ. Left alone: Highway's kernels, which read their own file several times,
# and what includes wabt, which is C++17.
function(starling_units target)
  starling_quick_options(${target})
  if(NOT STARLING_UNITY)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)  # tidies its memory up after 400 MB, not after 128
    target_compile_options(${target} PRIVATE --param ggc-min-heapsize=400000)
  endif()
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source OUTPUT_VARIABLE file)
    cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE path)
    file(STRINGS ${file} kernel REGEX "hwy/foreach_target|<wabt/")
    if(kernel)
      set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    else()
      cmake_path(GET path PARENT_PATH folder)
      if(folder MATCHES "^deploy/report/[^/]+$" AND NOT folder MATCHES "page$")
        set(folder deploy/report/parts)
      elseif(NOT folder MATCHES "^deploy/report/page")  # its names are others' too
        string(REGEX MATCH "^[^/]+(/[^/]+)?" folder ${path})
        # These include much the same.
        string(REGEX REPLACE "^actors/(swarm|node|task|topology|metrics)$" actors/run
          folder ${folder})
        string(REGEX REPLACE "^transports/.*$" transports folder ${folder})
        string(REGEX REPLACE "^deploy/(state|fleet|model|library)$" deploy/run folder ${folder})
        string(REGEX REPLACE "^deploy/(attack|config)$" deploy/config folder ${folder})
        string(REGEX REPLACE "^deploy/(web|jobs|live|serve|worker|sandbox|schedulers)$" deploy/server
          folder ${folder})
        string(REGEX REPLACE "^deploy/(onnx|words)$" deploy/cli/texts folder ${folder})
        string(REGEX REPLACE "^optimizers/(layers|models|gradient|federated|server)$"
          optimizers/learning folder ${folder})
      endif()
      string(MAKE_C_IDENTIFIER "${folder}" group)
      list(APPEND groups ${group})
      list(APPEND sources_${group} ${source})
    endif()
  endforeach()
  list(REMOVE_DUPLICATES groups)
  foreach(group IN LISTS groups)
    list(LENGTH sources_${group} count)
    # What all include takes longer than they do.
    if(count LESS 6 AND NOT group MATCHES "^deploy_report")
      set_source_files_properties(${sources_${group}} PROPERTIES UNITY_GROUP small)
    else()
      set_source_files_properties(${sources_${group}} PROPERTIES UNITY_GROUP ${group})
    endif()
  endforeach()
endfunction()

# starling_library(NAME CORES a.cpp… SHELLS b.cpp… DEPENDS t… SHELL_DEPENDS t…)
# One top-level folder, one static library starling::NAME. Cores build everywhere; shells need CAF,
# sockets or the operating system and are skipped with STARLING_SHELLS=OFF.
function(starling_library name)
  cmake_parse_arguments(arg "" "" "CORES;SHELLS;DEPENDS;SHELL_DEPENDS" ${ARGN})
  set(sources ${arg_CORES})
  set(depends ${arg_DEPENDS})
  if(STARLING_SHELLS)
    list(APPEND sources ${arg_SHELLS})
    list(APPEND depends ${arg_SHELL_DEPENDS})
  endif()
  add_library(starling_${name} STATIC ${sources})
  add_library(starling::${name} ALIAS starling_${name})
  set_target_properties(starling_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(starling_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
    $<INSTALL_INTERFACE:include/starling>)
  target_compile_features(starling_${name} PUBLIC cxx_std_20)
  starling_units(starling_${name})
  target_link_libraries(starling_${name}
    PUBLIC ${depends} PRIVATE $<BUILD_INTERFACE:starling_build>)
endfunction()

# starling_first_run_part(TARGET NAME…): moves the sources in these folders or files into
# TARGET_first, an object library that is built like TARGET and whose objects are part of it. They
# are what the quick start's swarm executes; see deploy/cli/first_run/README.md.
function(starling_first_run_part target)
  if(NOT STARLING_PROGRAM OR NOT STARLING_SHELLS)
    return()
  endif()
  string(JOIN "|" names ${ARGN})
  set(regex "^(/.*/)?(${names})(/[a-z0-9_/]+)?\\.cpp$")  # generated sources have absolute paths
  get_target_property(first ${target} SOURCES)
  set(rest ${first})
  list(FILTER first INCLUDE REGEX "${regex}")
  list(FILTER rest EXCLUDE REGEX "${regex}")
  add_library(${target}_first OBJECT ${first})
  foreach(property IN ITEMS COMPILE_DEFINITIONS COMPILE_OPTIONS INCLUDE_DIRECTORIES)
    set_property(TARGET ${target}_first PROPERTY ${property}
      "$<TARGET_PROPERTY:${target},${property}>")
  endforeach()
  set_target_properties(${target}_first PROPERTIES
    UNITY_BUILD ${STARLING_UNITY} UNITY_BUILD_MODE GROUP)
  set_property(TARGET ${target} PROPERTY SOURCES ${rest} $<TARGET_OBJECTS:${target}_first>)
endfunction()
