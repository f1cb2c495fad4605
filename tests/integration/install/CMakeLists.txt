add_test(NAME "integration: configuring checks the versions of dependencies"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/dependencies_test.sh)

# What a newcomer does, where nothing is installed, and what is released.
if(NOT TARGET starling OR NOT STARLING_INSTALL OR STARLING_SANITIZE
    OR NOT CMAKE_BUILD_TYPE STREQUAL Release)
  return()
endif()
set(document ${CMAKE_CURRENT_SOURCE_DIR}/documented_test.sh)
add_test(NAME "install: from a clone to a first result"
  COMMAND ${document} clone ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
set_tests_properties("install: from a clone to a first result" PROPERTIES
  SKIP_RETURN_CODE 77 TIMEOUT 3000 PROCESSORS 2)
add_test(NAME "install: packages are made, with their sums and what is inside"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/packages_test.sh ${PROJECT_BINARY_DIR})
set_tests_properties("install: packages are made, with their sums and what is inside" PROPERTIES
  FIXTURES_SETUP packages TIMEOUT 600)
add_test(NAME "install: from a package to a first result"
  COMMAND ${document} package ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
add_test(NAME "install: from a package to a program of one's own"
  COMMAND ${document} library ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
set(archive "install: from the archive to a first result, on Debian 13"
  "install: the archive runs on a bare Debian 12 and 13, with the same model hash"
  "install: packages for one release of Debian are rejected on the other")
add_test(NAME "install: from the archive to a first result, on Debian 13"
  COMMAND ${document} archive ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} 13)
add_test(NAME "install: the archive runs on a bare Debian 12 and 13, with the same model hash"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/archive_test.sh ${PROJECT_BINARY_DIR})
add_test(NAME "install: packages for one release of Debian are rejected on the other"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/other_release_test.sh ${PROJECT_BINARY_DIR})
add_test(NAME "install: packaging fails if a binary needs a newer glibc than promised"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/baseline_test.py)
if(TARGET starling_python)
  foreach(release IN ITEMS 12 13)
    set(name "install: from the wheel to a trained model in a minute, on a bare Debian ${release}")
    add_test(NAME ${name}
      COMMAND ${document} wheel ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} ${release})
    list(APPEND python ${name})
  endforeach()
  add_test(NAME "install: pip names what is missing, and then installs from a clone"
    COMMAND ${document} pip ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
  set_tests_properties("install: pip names what is missing, and then installs from a clone"
    PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 3000)
endif()
set_tests_properties("install: from a package to a first result"
  "install: from a package to a program of one's own" ${archive} ${python} PROPERTIES
  FIXTURES_REQUIRED packages SKIP_RETURN_CODE 77 TIMEOUT 1800)

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS install)

add_test(NAME "debian13: the quick start and the default suite pass in a bare Debian 13"
  COMMAND ${document} tests ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR} 13)
set_tests_properties("debian13: the quick start and the default suite pass in a bare Debian 13"
  PROPERTIES LABELS debian13 SKIP_RETURN_CODE 77 TIMEOUT 7200 RUN_SERIAL ON)
