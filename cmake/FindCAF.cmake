# Finds the C++ Actor Framework where no CMake package is installed (0.17 ships none).
# Targets: CAF::core, CAF::io, CAF::openssl (those asked for as COMPONENTS).

# caf_version_in(RESULT FOLDER…): leaves RESULT as it is if they have no headers of CAF.
function(caf_version_in result)
  foreach(folder IN LISTS ARGN)
    file(GLOB headers "${folder}/caf/config.hpp" "${folder}/caf/detail/build_config.hpp")
    foreach(header IN LISTS headers)
      file(STRINGS "${header}" line REGEX "define CAF_VERSION ")
      if(line MATCHES "CAF_VERSION +([0-9]+)")
        math(EXPR major "${CMAKE_MATCH_1} / 10000")
        math(EXPR minor "(${CMAKE_MATCH_1} / 100) % 100")
        math(EXPR patch "${CMAKE_MATCH_1} % 100")
        set(${result} "${major}.${minor}.${patch}" PARENT_SCOPE)
        return()
      endif()
    endforeach()
  endforeach()
endfunction()

find_path(CAF_INCLUDE_DIR NAMES caf/all.hpp)
set(caf_installed 0.0.0)
caf_version_in(caf_installed ${CAF_INCLUDE_DIR})
# A target that the application already has is the one that Starling would be linked with.
set(caf_reason "")
if(TARGET CAF::core)
  get_target_property(caf_folders CAF::core INTERFACE_INCLUDE_DIRECTORIES)
  string(REGEX REPLACE "\\$<BUILD_INTERFACE:([^>]*)>" "\\1" caf_folders "${caf_folders}")
  caf_version_in(CAF_VERSION ${caf_folders})
  set(caf_reason "This project has its own CAF ${CAF_VERSION} as the target CAF::core. An \
application must use the same CAF as Starling, which is 0.17.")
endif()
if(NOT TARGET CAF::core OR NOT CAF_VERSION)
  set(CAF_VERSION ${caf_installed})
endif()

include(FindPackageHandleStandardArgs)
foreach(component IN LISTS CAF_FIND_COMPONENTS)
  find_library(CAF_${component}_LIBRARY NAMES caf_${component})
  if(CAF_${component}_LIBRARY)
    set(CAF_${component}_FOUND TRUE)
  endif()
endforeach()
find_package_handle_standard_args(CAF
  REQUIRED_VARS CAF_INCLUDE_DIR VERSION_VAR CAF_VERSION HANDLE_VERSION_RANGE HANDLE_COMPONENTS
  REASON_FAILURE_MESSAGE "${caf_reason}")
if(NOT CAF_FOUND)
  return()
endif()

find_package(Threads REQUIRED)
foreach(component IN LISTS CAF_FIND_COMPONENTS)
  if(NOT TARGET CAF::${component})
    add_library(CAF::${component} UNKNOWN IMPORTED)
    set_target_properties(CAF::${component} PROPERTIES
      IMPORTED_LOCATION "${CAF_${component}_LIBRARY}"
      INTERFACE_INCLUDE_DIRECTORIES "${CAF_INCLUDE_DIR}")
  endif()
endforeach()
if(TARGET CAF::core)
  target_link_libraries(CAF::core INTERFACE Threads::Threads)
endif()
if(TARGET CAF::io)
  target_link_libraries(CAF::io INTERFACE CAF::core)
endif()
if(TARGET CAF::openssl)
  find_package(OpenSSL REQUIRED)
  target_link_libraries(CAF::openssl INTERFACE CAF::io OpenSSL::SSL)
endif()
