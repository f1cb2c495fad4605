# What cpack runs first in a build that must not be distributed. Only tests pack such a build.
if(CPACK_STARLING_TRIAL)
  return()
endif()
if(NOT CPACK_STARLING_OPTIMISED)
  message(FATAL_ERROR "This is a quick build, and packages are always optimised: "
    "run deploy/package.sh, or configure a Release build with -DSTARLING_QUICK=OFF")
endif()
message(FATAL_ERROR "${CPACK_STARLING_OTHER_COMPILER} is not Debian's compiler, so other machines "
  "may lack its C++ library: run deploy/package.sh, or configure with CXX=/usr/bin/c++")
