# What cpack runs first in a build that is not fully optimised.
message(FATAL_ERROR "This is a quick build, and packages are always optimised: "
  "run deploy/package.sh, or configure a Release build with -DSTARLING_QUICK=OFF")
