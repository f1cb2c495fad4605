# Starling::starling, the same target in the build tree and after find_package(Starling), and what
# `cmake --install` puts where. Two parts, each a Debian package: the program, and what one builds
# with.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

include(StarlingForwarding)
add_library(starling_public INTERFACE)
add_library(Starling::starling ALIAS starling_public)
set_target_properties(starling_public PROPERTIES EXPORT_NAME starling)
target_include_directories(starling_public INTERFACE
  $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/include>
  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
set(starling_parts messages transports aggregation optimizers actors)
if(TARGET starling_program)
  list(APPEND starling_parts deploy program)
endif()
foreach(part IN LISTS starling_parts)
  target_link_libraries(starling_public INTERFACE starling_${part})
endforeach()
if(NOT STARLING_INSTALL)
  return()
endif()

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME development)
install(FILES ${generated_headers} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/starling)
# What the public headers include, directly or not; no other header. They are followed when they
# are installed: an #include changes without CMake's knowing.
install(CODE "
  set(ahead \"${public_headers}\")
  set(sources \"${PROJECT_SOURCE_DIR}\")
  set(include_folder \"${CMAKE_INSTALL_INCLUDEDIR}\")
  set(gcc \"$<$<STREQUAL:${CMAKE_CXX_COMPILER_ID},GNU>:${CMAKE_CXX_COMPILER}>\")
  include(\"${CMAKE_CURRENT_LIST_DIR}/StarlingHeaders.cmake\")")
install(PROGRAMS ${CMAKE_CURRENT_LIST_DIR}/precompile.sh
  DESTINATION ${CMAKE_INSTALL_DATADIR}/starling)
list(TRANSFORM starling_parts PREPEND starling_)
install(TARGETS starling_public ${starling_parts} EXPORT StarlingTargets
  ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
set(starling_package ${CMAKE_INSTALL_LIBDIR}/cmake/Starling)
install(EXPORT StarlingTargets NAMESPACE Starling:: DESTINATION ${starling_package})
if(TARGET starling_core)
  install(FILES ${CMAKE_CURRENT_LIST_DIR}/init_fun_factory.hpp
    DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/starling/caf/detail)
  install(TARGETS starling_core EXPORT StarlingCoreTargets
    ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})
  install(EXPORT StarlingCoreTargets NAMESPACE Starling:: DESTINATION ${starling_package})
endif()
if(TARGET starling_program)
  include(StarlingPkgConfig)
endif()

# Builds everything that is installed.
add_custom_target(starling_installed)
foreach(part IN LISTS starling_parts ITEMS starling_core starling starling_python starling_torch)
  if(TARGET ${part})
    add_dependencies(starling_installed ${part})
  endif()
endforeach()

set(starling_system "")  # StarlingConfig.cmake compares it with the system where it is used
if(EXISTS /etc/os-release AND NOT CMAKE_CROSSCOMPILING)
  file(STRINGS /etc/os-release starling_system REGEX "^(ID|VERSION_CODENAME)=")
  string(REGEX REPLACE "[A-Z_]+=|\"" "" starling_system "${starling_system}")
endif()
configure_package_config_file(${CMAKE_CURRENT_LIST_DIR}/StarlingConfig.cmake.in
  ${PROJECT_BINARY_DIR}/StarlingConfig.cmake INSTALL_DESTINATION ${starling_package})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/StarlingConfigVersion.cmake
  COMPATIBILITY SameMajorVersion)
install(FILES
  ${PROJECT_BINARY_DIR}/StarlingConfig.cmake
  ${PROJECT_BINARY_DIR}/StarlingConfigVersion.cmake
  ${CMAKE_CURRENT_LIST_DIR}/FindCAF.cmake
  ${CMAKE_CURRENT_LIST_DIR}/StarlingCompiler.cmake
  DESTINATION ${starling_package})

# Programs to begin with. They are no documents, which small systems leave out when they install.
set(starling_examples ${CMAKE_INSTALL_DATADIR}/starling/examples)
set(starling_projects
  "/examples/(project|own_program|codec|topics|embedding|module|programs|trainer)(/|$)")
install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples/ DESTINATION ${starling_examples}
  FILES_MATCHING PATTERN "*.cpp" PATTERN "*.hpp" REGEX "${starling_projects}"
    PATTERN "jobs" EXCLUDE PATTERN "__pycache__" EXCLUDE)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR}-dev
  RENAME copyright)

if(TARGET starling)
  set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME program)
  install(TARGETS starling RUNTIME)
  if(STARLING_KNOWLEDGE)
    install(DIRECTORY ${PROJECT_BINARY_DIR}/javascript
      DESTINATION ${CMAKE_INSTALL_DATADIR}/starling)
  endif()
  # The swarm files, with the tables, texts and scripts that they name.
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/examples/ DESTINATION ${starling_examples}
    USE_SOURCE_PERMISSIONS FILES_MATCHING REGEX "/jobs/[^/]+$"
      REGEX "\\.(c|csv|h|ipynb|md|mjs|py|sh|toml|tsp|txt|yaml)$"
      REGEX "${starling_projects}" EXCLUDE PATTERN "CMakeLists.txt" EXCLUDE
      PATTERN "__pycache__" EXCLUDE)
  install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs DESTINATION ${CMAKE_INSTALL_DOCDIR}
    REGEX "/docs/site$" EXCLUDE)
  install(FILES ${PROJECT_SOURCE_DIR}/README.md ${PROJECT_SOURCE_DIR}/CHANGELOG.md
    DESTINATION ${CMAKE_INSTALL_DOCDIR})
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME copyright)
endif()
