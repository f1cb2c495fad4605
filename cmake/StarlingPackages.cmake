# Packages of what is installed: `deploy/package.sh`, or `cpack` in the build folder. For Debian
# there are two, the program and what one builds with, and a third with -DSTARLING_TORCH=ON; the
# archive has them all, and the shared libraries of the program.
if(NOT STARLING_INSTALL OR NOT TARGET starling)
  return()
endif()

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_PACKAGE_NAME starling)
set(CPACK_PACKAGE_VENDOR "The Starling authors")
set(CPACK_PACKAGE_CONTACT "The Starling authors")
set(CPACK_PACKAGE_DIRECTORY ${PROJECT_BINARY_DIR}/packages)
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_SYSTEM_NAME ${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR})
# Only what is built on Debian 12 runs with glibc 2.35, and only if the compiler's C++ library does.
# Any other archive is named for its system.
cmake_host_system_information(RESULT system QUERY DISTRIB_ID DISTRIB_VERSION_ID)
string(REGEX REPLACE "[^a-z0-9.]" "" system "${system}")
set(CPACK_STARLING_ARCHIVE portable-archive)
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so
  OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE)
execute_process(COMMAND ${CMAKE_READELF} --version-info ${library}
  OUTPUT_VARIABLE versions ERROR_QUIET)
if(NOT system STREQUAL debian12 OR versions MATCHES "GLIBC_2\\.(3[6-9]|[4-9][0-9])")
  set(CPACK_STARLING_ARCHIVE archive)
  string(APPEND CPACK_SYSTEM_NAME -${system})
endif()
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL program development)
if(NOT STARLING_OPTIMISED)
  set(CPACK_INSTALL_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/StarlingNoPackages.cmake)
endif()
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_LIST_DIR}/StarlingPackageVersions.cmake)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/StarlingPackageContents.cmake)
set(CPACK_POST_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/StarlingPackageFacts.cmake)
set(CPACK_STARLING_BUILD ${PROJECT_BINARY_DIR})

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE ${system})
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_NAME starling)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SECTION science)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SUGGESTS
  "ca-certificates, libpq5, libreadstat1, openssh-client, libclblast1, libmosquitto1, \
bubblewrap, gcc | c-compiler, libc6-dev")
set(CPACK_COMPONENT_PROGRAM_DESCRIPTION "The program, for swarm learning on one or many machines.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME starling-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
# What StarlingConfig.cmake asks for, and what the headers include.
set(CPACK_STARLING_LIBRARIES
  libboost-dev libcaf-dev libexpat1-dev libhwy-dev liblz4-dev libopenblas-dev libsodium-dev
  libssl-dev libutf8proc-dev libyaml-cpp-dev libzip-dev libzstd-dev prometheus-cpp-dev zlib1g-dev)
if(STARLING_PICTURES)
  list(APPEND CPACK_STARLING_LIBRARIES libpng-dev libturbojpeg0-dev)
endif()
if(STARLING_JOBS)
  list(APPEND CPACK_STARLING_LIBRARIES libsqlite3-dev wabt)
endif()
if(STARLING_ROS)
  list(APPEND CPACK_STARLING_LIBRARIES cyclonedds-dev)
endif()
if(STARLING_NAT)
  list(APPEND CPACK_STARLING_LIBRARIES libminiupnpc-dev libnatpmp-dev)
endif()
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_CONTROL_EXTRA
  ${CMAKE_CURRENT_LIST_DIR}/debian/postinst ${CMAKE_CURRENT_LIST_DIR}/debian/prerm)
set(CPACK_COMPONENT_DEVELOPMENT_DESCRIPTION "The library, its headers and its CMake package.")
if(TARGET starling_torch)
  list(APPEND CPACK_COMPONENTS_ALL torch)
  set(CPACK_DEBIAN_TORCH_PACKAGE_NAME starling-torch)
  set(CPACK_DEBIAN_TORCH_PACKAGE_SECTION science)
  set(CPACK_DEBIAN_TORCH_PACKAGE_SHLIBDEPS ON)
  set(CPACK_COMPONENT_TORCH_DESCRIPTION "TorchScript modules as models of the program.")
endif()
include(CPack)
