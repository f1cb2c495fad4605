add_executable(unruly unruly.cpp)
target_link_libraries(unruly PRIVATE starling_build Starling::starling)

add_test(NAME "serve: npm brings a browser's driver, linters and a compiler"
  COMMAND npm install --ignore-scripts --no-audit --no-fund --prefix ${PROJECT_BINARY_DIR}/npm-serve
    playwright-core@1.66.1 @apidevtools/swagger-parser@13.1.1 kubernetes-models@5.1.0
    dockerfile-utils@0.16.3 assemblyscript@0.28.21)
set_tests_properties("serve: npm brings a browser's driver, linters and a compiler"
  PROPERTIES FIXTURES_SETUP npm TIMEOUT 600)
foreach(part client command_inputs compiled durability http jobs predict site services store
    worker)
  add_test(NAME "serve: ${part}"
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${part}_test.py $<TARGET_FILE:starling>)
  set_tests_properties("serve: ${part}" PROPERTIES FIXTURES_REQUIRED npm TIMEOUT 900 PROCESSORS 2)
endforeach()

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS serve)

starling_script_test("toolchains: tasks built by real compilers give the result of Node"
  toolchains_test.py $<TARGET_FILE:starling> GROUP toolchains TIMEOUT 900)
set_tests_properties("toolchains: tasks built by real compilers give the result of Node"
  PROPERTIES FIXTURES_REQUIRED npm)
starling_script_test("toolchains: workers and clients work through real proxies"
  proxy_test.py $<TARGET_FILE:starling> GROUP toolchains TIMEOUT 900)
starling_script_test("toolchains: Schemathesis finds the server as its OpenAPI file describes it"
  openapi_test.py $<TARGET_FILE:starling> GROUP toolchains TIMEOUT 900)
