# What users get, run outside the checkout: the build is installed into a prefix, and packed, and
# the wheel is installed beside it.
if(NOT TARGET starling OR NOT TARGET starling_python OR NOT STARLING_INSTALL OR STARLING_SANITIZE)
  return()
endif()
string(MD5 name ${PROJECT_BINARY_DIR})
set(place /tmp/starling-shipped-${name})

starling_script_test("shipped: the targets of the packages are installed and packed"
  pack.sh ${PROJECT_BINARY_DIR} ${place} TIMEOUT 1200)
set_tests_properties("shipped: the targets of the packages are installed and packed"
  PROPERTIES FIXTURES_SETUP shipped)
add_test(NAME "shipped: the prefix is removed" COMMAND ${CMAKE_COMMAND} -E rm -rf ${place})
set_tests_properties("shipped: the prefix is removed" PROPERTIES FIXTURES_CLEANUP shipped)
foreach(part IN ITEMS readme examples consumer wheel)
  starling_script_test("shipped: ${part}" ${part}_test.py ${place} ${STARLING_TEST_DATA}
    TIMEOUT 1200)
  set_tests_properties("shipped: ${part}" PROPERTIES FIXTURES_REQUIRED shipped)
endforeach()

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS shipped)
