set(program $<TARGET_FILE:starling>)
starling_script_test("federation: runs" runs_test.py ${program} GROUP slow)
starling_script_test("federation: trust" trust_test.py ${program})
foreach(part IN ITEMS python deployment restore release systemd projects isolation experiments
    pages shortage healing held_out record deletion plans people)
  starling_script_test("federation: ${part}" ${part}_test.py ${program} GROUP federation)
  set_tests_properties("federation: ${part}" PROPERTIES FIXTURES_REQUIRED npm)
endforeach()
add_test(NAME "federation: alerts"
  COMMAND promtool test rules ${CMAKE_CURRENT_SOURCE_DIR}/alerts_test.yml)
set_tests_properties("federation: alerts" PROPERTIES LABELS federation)
