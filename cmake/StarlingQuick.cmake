# The faster tools of the quick build: lld links, and quick_compile.sh gives the units at -Og to
# clang. Without them, or with a compiler or flags of the user's choice, one compiler does it all.
# Under sanitizers, clang is the only compiler, and sanitized_compile.sh takes that script's place.
# Included once all targets exist.
option(STARLING_QUICK_TOOLS "In the quick build, use clang 22 and lld where they are installed" ON)
if(STARLING_SANITIZE)
  set(quick_name sanitized_compile.sh)
  set(quick_compiler "Clang 22")
else()
  set(quick_name quick_compile.sh)
  set(quick_compiler GNU)
endif()
if(NOT (STARLING_QUICK AND STARLING_QUICK_TOOLS AND STARLING_SHELLS AND PROJECT_IS_TOP_LEVEL)
    OR NOT "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^${quick_compiler}"
    OR NOT "${CMAKE_GENERATOR} ${CMAKE_BUILD_TYPE} ${CMAKE_CXX_FLAGS}" STREQUAL "Ninja Release "
    OR CMAKE_CROSSCOMPILING OR DEFINED CACHE{CMAKE_CXX_COMPILER_LAUNCHER})
  return()
endif()
foreach(tool IN ITEMS clang++-22 opt-22 llc-22 ld.lld-22)
  find_program(path_of_${tool} ${tool} NO_CACHE)
  if(NOT path_of_${tool})
    message(NOTICE "The quick build takes about twice as long, because ${tool} is not installed")
    return()
  endif()
endforeach()
file(REAL_PATH ${path_of_ld.lld-22} llvm_folder)
cmake_path(GET llvm_folder PARENT_PATH llvm_folder)

set(quick_script ${CMAKE_CURRENT_LIST_DIR}/${quick_name})
set(quick_launcher ${quick_script})
if(CCACHE_PROGRAM)  # only the dependency file tells it what the precompiled header contains
  # ccache splits its prefix at spaces, which the path of a clone may have.
  file(CREATE_LINK ${quick_script} ${PROJECT_BINARY_DIR}/${quick_name} SYMBOLIC)
  set(quick_launcher env CCACHE_DEPEND=1 CCACHE_PREFIX=/proc/self/cwd/${quick_name}
    ${CCACHE_PROGRAM})
endif()

# Ninja and ccache see only GCC's command, so it must change with the script and with clang.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${quick_script})
file(READ ${quick_script} script_text)
execute_process(COMMAND clang++-22 --version OUTPUT_VARIABLE clang_version)
string(MD5 tools_hash "${script_text}${clang_version}")
set(quick_options -DSTARLING_TOOLS_HASH=${tools_hash}
  -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=../../)
if(NOT STARLING_SANITIZE)  # both must read the same standard library, where a machine has several
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-libgcc-file-name OUTPUT_VARIABLE libgcc
    OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  file(REAL_PATH ${libgcc} libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  list(APPEND quick_options -DSTARLING_GCC_FOLDER=${gcc_folder})
endif()

file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/precompiled)
set(folders ${PROJECT_SOURCE_DIR})
foreach(library IN ITEMS CAF::core nlohmann_json::nlohmann_json PkgConfig::SODIUM)
  get_property(more TARGET ${library} PROPERTY INTERFACE_INCLUDE_DIRECTORIES)
  list(APPEND folders ${more})
endforeach()
list(TRANSFORM folders PREPEND -I)
foreach(header IN ITEMS standard swarm)
  set(file ${PROJECT_BINARY_DIR}/precompiled/${header}.pch)
  add_custom_target(changed_headers_${header} BYPRODUCTS ${file}.stamp VERBATIM
    COMMAND ${CMAKE_CURRENT_LIST_DIR}/changed_headers.sh ${file}
    COMMENT "Checking the headers of ${header}.pch")
  add_custom_command(OUTPUT ${file} DEPFILE ${file}.d DEPENDS ${file}.stamp VERBATIM
    COMMAND ${quick_script} ${CMAKE_CXX_COMPILER} ${quick_options} ${sanitizer_options} ${folders}
      -std=c++23 -Og -DNDEBUG -D_GLIBCXX_ASSERTIONS -DSTARLING_PRECOMPILED=${header}
      -MD -MF ${file}.d
      -x c++-header ${CMAKE_CURRENT_LIST_DIR}/precompiled/${header}.hpp -o ${file})
  add_custom_target(precompiled_${header} DEPENDS ${file})
endforeach()

# starling_use_quick_tools(FOLDER): for the targets in that folder and below. Those that link CAF
# get the larger header, unless their property STARLING_PRECOMPILED names the other.
function(starling_use_quick_tools folder)
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    if(type MATCHES "UTILITY|INTERFACE" OR target MATCHES torch)
      continue()
    endif()
    get_target_property(header ${target} STARLING_PRECOMPILED)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    if(NOT header AND "${target};${libraries}" MATCHES
        "starling(::|_)(actors|deploy|program|core)|Starling::")
      set(header swarm)
    elseif(NOT header)
      set(header standard)
    endif()
    target_compile_options(${target} PRIVATE ${quick_options} -DSTARLING_PRECOMPILED=${header})
    if(type STREQUAL EXECUTABLE)
      target_link_options(${target} PRIVATE -B${llvm_folder} -fuse-ld=lld)
    endif()
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER ${quick_launcher})
    add_dependencies(${target} precompiled_${header})
  endforeach()
  get_property(below DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
  foreach(next IN LISTS below)
    starling_use_quick_tools(${next})
  endforeach()
endfunction()
starling_use_quick_tools(${PROJECT_SOURCE_DIR})
