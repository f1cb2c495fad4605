# starling.pc, for Meson, Make and other builds without CMake. It is what Starling::starling links.
set(archives ${starling_parts})
list(REVERSE archives)
set(libraries ${archives} caf_openssl caf_io caf_core ${CMAKE_DL_LIBS} pthread)
set(packages libsodium liblz4 libzstd openblas libutf8proc expat libzip zlib libhwy yaml-cpp openssl
  prometheus-cpp-core)
if(STARLING_PICTURES)
  list(APPEND packages libpng libturbojpeg)
endif()
if(STARLING_JOBS)
  list(APPEND libraries sqlite3 wabt)
endif()
if(STARLING_NAT)
  list(APPEND libraries miniupnpc natpmp)
endif()
if(STARLING_ROS)
  list(APPEND libraries ddsc)
endif()
list(TRANSFORM libraries PREPEND -l)
list(APPEND libraries ${BLAKE3_LIBRARIES})
list(JOIN libraries " " libraries)
list(JOIN packages " " packages)
file(RELATIVE_PATH headers ${CMAKE_INSTALL_FULL_LIBDIR} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/starling.pc @ONLY CONTENT [[
libdir=${pcfiledir}/..
includedir=${libdir}/@headers@

Name: Starling
Description: @PROJECT_DESCRIPTION@; needs C++20
Version: @PROJECT_VERSION@
Requires: @packages@
Cflags: -I${includedir} -I${includedir}/starling
Libs: -L${libdir} @libraries@
]])
install(FILES ${PROJECT_BINARY_DIR}/starling.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
