starling_script_test("agents: the commands start, enforce roles and keep what was learned"
  commands_test.py $<TARGET_FILE:starling>)

set(name "knowledge: the official MCP client is installed")
starling_script_test(${name} ${PROJECT_SOURCE_DIR}/deploy/environment.sh
  ${PROJECT_SOURCE_DIR}/tests/python/requirements/mcp.txt GROUP knowledge)
set_tests_properties(${name} PROPERTIES FIXTURES_SETUP mcp)
set(name "knowledge: the official MCP client uses an agent's tools")
starling_script_test(${name} ${PROJECT_SOURCE_DIR}/build/environments/mcp/bin/python
  ${CMAKE_CURRENT_SOURCE_DIR}/mcp_test.py $<TARGET_FILE:starling> GROUP knowledge)
set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED mcp)
