include(StarlingModules)
include(StarlingUnits)

# starling_sources(RESULT [ONLY pattern…] [EXCEPT pattern…] [SHELLS pattern…]): the sources in this
# folder and below, without those of modules that are switched off. A pattern matches the start of a
# path. Shells need CAF or the operating system, and are left out with STARLING_SHELLS=OFF; all
# actors and drivers are shells.
function(starling_sources result)
  cmake_parse_arguments(arg "" "" "ONLY;EXCEPT;SHELLS" ${ARGN})
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} [a-z]*.cpp)
  if(NOT STARLING_SHELLS)
    list(APPEND arg_EXCEPT ${arg_SHELLS} ".*_(actor|driver).cpp")
  endif()
  list(JOIN arg_ONLY "|" only)
  list(FILTER sources INCLUDE REGEX "^(${only})")
  foreach(pattern IN LISTS arg_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "^${pattern}")
  endforeach()
  foreach(source IN LISTS sources)
    starling_module_of(${source} module)
    set(option "${module_option_${module}}")
    if(NOT option STREQUAL "" AND NOT "${${option}}")
      list(REMOVE_ITEM sources ${source})
    endif()
  endforeach()
  set(${result} ${sources} PARENT_SCOPE)
endfunction()

# starling_library(NAME [as starling_sources] [ALSO a.cpp…] DEPENDS t… SHELL_DEPENDS t…)
# One top-level folder, one static library starling::NAME.
function(starling_library name)
  cmake_parse_arguments(arg "" "" "ALSO;DEPENDS;SHELL_DEPENDS" ${ARGN})
  starling_sources(sources ${arg_UNPARSED_ARGUMENTS})
  list(APPEND sources ${arg_ALSO})
  list(REMOVE_DUPLICATES sources)
  set(depends ${arg_DEPENDS})
  if(STARLING_SHELLS)
    list(APPEND depends ${arg_SHELL_DEPENDS})
  endif()
  add_library(starling_${name} STATIC ${sources})
  add_library(starling::${name} ALIAS starling_${name})
  set_target_properties(starling_${name} PROPERTIES EXPORT_NAME ${name})
  target_include_directories(starling_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
    $<INSTALL_INTERFACE:include/starling>)
  target_compile_features(starling_${name} PUBLIC cxx_std_20)
  target_link_libraries(starling_${name}
    PUBLIC ${depends} PRIVATE $<BUILD_INTERFACE:starling_build>)
endfunction()

# starling_embed(TARGET FILE…): compiles text files into a target. The file a/page.css becomes the
# header "a/page.css.hpp", which defines the string view starling::embedded::page_css. A file from
# outside the source tree has its header in the folder that calls this.
function(starling_embed target)
  foreach(file IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH file)
    cmake_path(GET file FILENAME name)
    cmake_path(IS_PREFIX PROJECT_SOURCE_DIR ${file} is_ours)
    set(header ${file})
    if(NOT is_ours)
      set(header ${CMAKE_CURRENT_SOURCE_DIR}/${name})
    endif()
    cmake_path(RELATIVE_PATH header BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(READ ${file} text)
    starling_embed_text(${header} "${text}")
  endforeach()
  target_include_directories(${target} PRIVATE ${PROJECT_BINARY_DIR}/embedded)
endfunction()

# starling_embed_all(TARGET FOLDER EXTENSION): embeds all such files. The header "FOLDER/all.hpp"
# lists their names and texts in starling::embedded::all_EXTENSION.
function(starling_embed_all target folder extension)
  cmake_path(ABSOLUTE_PATH folder)
  file(GLOB files CONFIGURE_DEPENDS ${folder}/*.${extension})
  starling_embed(${target} ${files})
  cmake_path(RELATIVE_PATH folder BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
  set(includes "")
  set(rows "")
  foreach(file IN LISTS files)
    cmake_path(GET file FILENAME name)
    string(MAKE_C_IDENTIFIER ${name} identifier)
    string(TOLOWER ${identifier} identifier)
    string(APPEND includes "#include \"${name}.hpp\"\n")
    string(APPEND rows "  {\"${name}\", ${identifier}},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/embedded/${folder}/all.hpp @ONLY CONTENT [[
#pragma once
#include <utility>
@includes@namespace starling::embedded {
inline constexpr std::pair<std::string_view, std::string_view> all_@extension@[] = {
@rows@};
}
]])
endfunction()

# starling_embed_text(PATH TEXT): writes the header that starling_embed would for such a file.
function(starling_embed_text header text)
  cmake_path(GET header FILENAME name)
  string(MAKE_C_IDENTIFIER ${name} name)
  string(TOLOWER ${name} name)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/embedded/${header}.hpp @ONLY CONTENT [[
#pragma once
#include <string_view>
namespace starling::embedded {
inline constexpr std::string_view @name@ = R"embedded(@text@)embedded";
}
]])
endfunction()
