# For `pip install`, which installs no system packages itself: stops before anything is compiled if
# some are missing, with the command that installs them. deploy/packages.sh has the list.

# starling_packages(RESULT COMMAND): the output of a command of that script, as one line.
function(starling_packages result command)
  execute_process(COMMAND bash -c "source deploy/packages.sh && echo $(${command})"
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY
    OUTPUT_VARIABLE output OUTPUT_STRIP_TRAILING_WHITESPACE)
  set(${result} "${output}" PARENT_SCOPE)
endfunction()

starling_packages(compiler "missing_toolchain c++")
if(compiler AND NOT CMAKE_CXX_COMPILER)
  message(FATAL_ERROR "Starling needs ${compiler}. A wheel needs no compiler.")
endif()

starling_packages(needed [[echo ${packages_compiler[*]} ${packages_libraries[*]}]])
starling_packages(wanted
  [[echo ${packages_compiler[*]} ${packages_libraries[*]} ${packages_optional[*]}]])
if(NOT EXISTS "${Python3_INCLUDE_DIR}/Python.h")
  string(APPEND needed " python3-dev")
  string(APPEND wanted " python3-dev")
endif()
starling_packages(install [[[ $EUID = 0 ] || echo sudo]])
string(STRIP "${install} apt-get install --no-install-recommends" install)

find_program(DPKG_QUERY dpkg-query)
set(missing "")
if(DPKG_QUERY AND NOT DEFINED ENV{STARLING_SKIP_PACKAGE_CHECK})
  starling_packages(missing "missing_packages ${needed}")
endif()
if(missing)
  starling_packages(missing "missing_packages ${wanted}")
  message(FATAL_ERROR  # CMake does not wrap lines that are indented
    "Starling needs system packages that are not installed. This command installs them:\n"
    "  ${install} ${missing}\n"
    "Then run pip again. If you have them from elsewhere, set STARLING_SKIP_PACKAGE_CHECK=1.")
endif()
message(STATUS "On Debian 12 or 13, this installs all that the build needs: ${install} ${wanted}")
