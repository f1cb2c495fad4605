add_executable(unruly unruly.cpp)
target_link_libraries(unruly PRIVATE starling_build Starling::starling)

add_test(NAME "serve: npm brings a browser's driver, linters and a compiler"
  COMMAND npm install --ignore-scripts --no-audit --no-fund --prefix ${PROJECT_BINARY_DIR}/npm-serve
    playwright-core@1.64.1 @apidevtools/swagger-parser@10.1.1 kubernetes-models@4.4.2
    dockerfile-utils@0.16.3 assemblyscript@0.27.31)
set_tests_properties("serve: npm brings a browser's driver, linters and a compiler"
  PROPERTIES FIXTURES_SETUP npm TIMEOUT 600)
foreach(part compiled http jobs site services)
  add_test(NAME "serve: ${part}"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${part}_test.py $<TARGET_FILE:starling>)
  set_tests_properties("serve: ${part}" PROPERTIES FIXTURES_REQUIRED npm TIMEOUT 900 PROCESSORS 2)
endforeach()

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS serve)
