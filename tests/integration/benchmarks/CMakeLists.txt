# One test for each page of the manual that has a command of `starling bench`.
starling_script_test("benchmarks: the manual has a command for each benchmark, group and kind"
  documented_test.py $<TARGET_FILE:starling>)
file(GLOB_RECURSE pages RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/docs/*.md)
list(REMOVE_ITEM pages docs/reference/commands.md docs/benchmarks/README.md)
foreach(page IN LISTS pages)
  file(STRINGS ${PROJECT_SOURCE_DIR}/${page} found REGEX "starling bench [a-z]" LIMIT_COUNT 1)
  if(page STREQUAL docs/benchmarks/devices.md)
    starling_script_test("devices: the commands of ${page} print every row"
      documented_test.py $<TARGET_FILE:starling> ${page} ${STARLING_TEST_DATA} GROUP devices)
  elseif(found)
    starling_script_test("benchmarks: the commands of ${page} print every row"
      documented_test.py $<TARGET_FILE:starling> ${page} ${STARLING_TEST_DATA}
      GROUP benchmarks TIMEOUT 5400)
  endif()
endforeach()
