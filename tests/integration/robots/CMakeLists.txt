# The ROS 2 bridge. All DDS traffic stays in a network namespace that has only loopback.
add_executable(topic_hub topic_hub.cpp)
target_link_libraries(topic_hub PRIVATE starling_build Starling::starling)
set(variables STARLING=$<TARGET_FILE:starling> TOPIC_HUB=$<TARGET_FILE:topic_hub>
  PYTHONDONTWRITEBYTECODE=1)

function(dds_test name)
  starling_script_test(${name} ../knowledge/browser/loopback_only.sh ${ARGN} GROUP robots)
  set_tests_properties(${name} PROPERTIES ENVIRONMENT "${variables}")
endfunction()

dds_test("robots: the fleet's exported policy drives a simulated robot over DDS"
  ${PROJECT_SOURCE_DIR}/examples/robots/drive.sh)
dds_test("robots: the bridge works with Fast DDS" ${CMAKE_CURRENT_SOURCE_DIR}/fast_dds_test.py)

set(name "robots: rclpy is installed")
starling_script_test(${name} ${PROJECT_SOURCE_DIR}/deploy/environment.sh
  ${PROJECT_SOURCE_DIR}/tests/python/requirements/ros.txt GROUP robots)
set_tests_properties(${name} PROPERTIES FIXTURES_SETUP rclpy)
set(name "robots: the bridge works with ROS 2's rclpy")
dds_test(${name} ${PROJECT_SOURCE_DIR}/build/environments/ros/bin/python
  ${CMAKE_CURRENT_SOURCE_DIR}/rclpy_test.py)
set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED rclpy)

foreach(example IN ITEMS fleet topologies byzantine out_of_range)
  starling_script_test("robots: the example ${example} holds its claim" /usr/bin/env
    STARLING=$<TARGET_FILE:starling> ${PROJECT_SOURCE_DIR}/examples/robots/${example}.sh
    GROUP robots)
endforeach()
