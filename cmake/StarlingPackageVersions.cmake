# What cpack runs first for each kind of package. starling-dev has static libraries, which are only
# correct with the versions of their dependencies that they were compiled against. So it depends on
# the upstream version that is installed now, in any Debian revision: security updates still fit.
if(NOT CPACK_GENERATOR STREQUAL DEB)
  return()
endif()

# Debian updates these two to new upstream versions within a release. Their ABI is stable across
# all versions that start with the same numbers, which these patterns match.
set(series_libssl-dev "^[0-9]+\\.[0-9]+")
set(series_libexpat1-dev "^[0-9]+")

set(depends binutils libc6-dev pkg-config)  # and GCC 16, which Debian does not have
foreach(package IN LISTS CPACK_STARLING_LIBRARIES)
  execute_process(COMMAND dpkg-query --show "--showformat=\${Version}\n" ${package}
    OUTPUT_VARIABLE version COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX REPLACE "\n.*" "" version "${version}")  # one line for each architecture
  string(REGEX REPLACE "-[^-]*$" "" upstream "${version}")
  set(next ${upstream}.0~)  # sorts before every later upstream version
  if(DEFINED series_${package})
    string(REGEX MATCH "${series_${package}}" series ${upstream})
    string(REGEX MATCH "^(.*\\.)?([0-9]+)$" series ${series})
    math(EXPR last "${CMAKE_MATCH_2} + 1")
    set(next ${CMAKE_MATCH_1}${last}~)
  endif()
  list(APPEND depends "${package} (>= ${upstream})" "${package} (<< ${next})")
endforeach()
list(JOIN depends ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS)
