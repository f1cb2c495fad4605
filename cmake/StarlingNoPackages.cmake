# What cpack runs first in a build that must not be distributed. Only tests pack such a build.
if(NOT CPACK_STARLING_TRIAL)
  message(FATAL_ERROR "This is a quick build, and packages are always optimised: "
    "run deploy/package.sh, or configure a Release build with -DSTARLING_QUICK=OFF")
endif()
