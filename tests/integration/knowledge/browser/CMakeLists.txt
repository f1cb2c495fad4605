# The agent in JavaScript and the GUN relay, against the program, the C++ agent and Python's.
add_executable(remote_agent remote_agent.cpp)
target_link_libraries(remote_agent PRIVATE
  starling_build Starling::starling nlohmann_json::nlohmann_json)

set(npm ${PROJECT_BINARY_DIR}/npm-knowledge)
set(module ${PROJECT_BINARY_DIR}/javascript/starling-agent.mjs)
set(node node --no-warnings)
set(variables PROGRAM=$<TARGET_FILE:starling> REMOTE_AGENT=$<TARGET_FILE:remote_agent>
  AGENT_MODULE=${module} NODE_PATH=${npm}/node_modules PYTHONPATH=${PROJECT_BINARY_DIR}/python)

set(name "knowledge: the agent in JavaScript agrees with the C++ core")
add_test(NAME ${name} COMMAND ${node} ${CMAKE_CURRENT_SOURCE_DIR}/module_test.mjs)
set_tests_properties(${name} PROPERTIES ENVIRONMENT "${variables}" TIMEOUT 600)

set(name "knowledge: npm installs GUN, TypeScript and a browser driver")
add_test(NAME ${name} COMMAND npm install --ignore-scripts --no-audit --no-fund --prefix ${npm}
  gun@0.2020.1250 playwright-core@1.66.1 typescript@7.1.2 ws@8.23.4)
set_tests_properties(${name} PROPERTIES FIXTURES_SETUP npm_browser LABELS knowledge TIMEOUT 600)

function(browser_test name)
  starling_script_test("knowledge: ${name}" loopback_only.sh ${ARGN} GROUP knowledge)
  set_tests_properties("knowledge: ${name}" PROPERTIES
    ENVIRONMENT "${variables}" FIXTURES_REQUIRED npm_browser)
endfunction()

browser_test("GUN clients converge through the relay"
  ${node} ${CMAKE_CURRENT_SOURCE_DIR}/gun_test.mjs)
if(TARGET starling_python AND NOT STARLING_SANITIZE)
  browser_test("pages in Chromium work offline, and agree with C++ and Python despite a forger"
    ${node} ${CMAKE_CURRENT_SOURCE_DIR}/chromium_test.mjs SERIAL)
endif()

browser_test("the types of the agent in JavaScript compile" ${npm}/node_modules/.bin/tsc --strict
  --noEmit --module nodenext --target es2022 ${CMAKE_CURRENT_SOURCE_DIR}/types.mts)

set(name "knowledge: the vendored ciphers are those of the published packages")
add_test(NAME ${name} COMMAND ${PROJECT_SOURCE_DIR}/deploy/javascript/vendor/update.sh --check)
set_tests_properties(${name} PROPERTIES LABELS knowledge TIMEOUT 600)
