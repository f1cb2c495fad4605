# Finds the version of wabt. The sandbox uses its internal API, which changes between versions.
find_path(WABT_INCLUDE_DIR NAMES wabt/config.h)
if(WABT_INCLUDE_DIR)
  file(STRINGS "${WABT_INCLUDE_DIR}/wabt/config.h" wabt_line REGEX "define WABT_VERSION_STRING")
  string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" WABT_VERSION "${wabt_line}")
endif()

include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(WABT
  REQUIRED_VARS WABT_INCLUDE_DIR WABT_VERSION VERSION_VAR WABT_VERSION HANDLE_VERSION_RANGE)
