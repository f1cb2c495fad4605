# The images are built as a user builds them, and run in QEMU.
add_test(NAME "firmware: the images are built"
  COMMAND ${PROJECT_SOURCE_DIR}/deploy/firmware/build.sh)
set_tests_properties("firmware: the images are built" PROPERTIES FIXTURES_SETUP images TIMEOUT 900)

add_executable(boards_test boards_test.cpp $<TARGET_OBJECTS:starling_test_main>)
target_link_libraries(boards_test PRIVATE starling_build doctest::doctest starling::deploy)
set(boards "firmware: boards compute as the host does, and outlast power cuts")
set(fleet "firmware: agents learn in a swarm over every kind of line")
add_test(NAME ${boards} COMMAND boards_test)
add_test(NAME ${fleet} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../firmware_test.py
  $<TARGET_FILE:starling> ${STARLING_TEST_DATA})
set(anywhere "firmware: one swarm file trains in one process, on hosts and with boards")
add_test(NAME ${anywhere}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/anywhere_test.py $<TARGET_FILE:starling>)
set_tests_properties(${boards} ${fleet} ${anywhere}
  PROPERTIES FIXTURES_REQUIRED images TIMEOUT 900 PROCESSORS 2)

if(STARLING_RADIO)
  add_executable(serial_test serial_test.cpp $<TARGET_OBJECTS:starling_test_main>)
  target_link_libraries(serial_test PRIVATE starling_build doctest::doctest starling::transports)
  add_executable(agent_process agent_process.cpp)
  target_link_libraries(agent_process PRIVATE starling_build starling::actors)
  set(serial "firmware: a serial device is configured and locked")
  set(mqtt "firmware: agents train through Mosquitto, with logins, TLS and LoRaWAN formats")
  add_test(NAME ${serial} COMMAND serial_test)
  add_test(NAME ${mqtt} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/mqtt_test.py
    $<TARGET_FILE:starling> $<TARGET_FILE:agent_process>)
  set(plain "firmware: an agent in plain C joins a ring")
  add_test(NAME ${plain} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/c_agent_test.py
    $<TARGET_FILE:starling>)
  set_tests_properties(${serial} ${mqtt} ${plain} PROPERTIES TIMEOUT 900)
endif()

add_executable(stm32_test stm32_test.cpp $<TARGET_OBJECTS:starling_test_main>)
target_link_libraries(stm32_test PRIVATE starling_build doctest::doctest starling::deploy)
add_test(NAME "firmware: STM32 drivers obey a register model" COMMAND stm32_test)

set(chips "firmware: STM32 and RISC-V images fit their chips and train in a swarm")
set(library "firmware: the ESP-IDF and Arduino examples train in a swarm")
add_test(NAME ${chips} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/chips_test.py $<TARGET_FILE:starling>)
add_test(NAME ${library}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/library_test.py $<TARGET_FILE:starling>)
set_tests_properties(${chips} ${library} PROPERTIES FIXTURES_REQUIRED images TIMEOUT 900)

if(STARLING_RADIO)
  add_executable(kiss_codec kiss_codec.cpp)
  target_link_libraries(kiss_codec PRIVATE starling_build starling::transports)
  set(kiss "firmware: boards share a KISS modem and a channel, and outlast faults")
  add_test(NAME ${kiss} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kiss_test.py
    $<TARGET_FILE:starling> $<TARGET_FILE:kiss_codec>)
  set_tests_properties(${kiss} PROPERTIES FIXTURES_REQUIRED images TIMEOUT 1200)
endif()

add_executable(agent_api_test agent_api_test.cpp $<TARGET_OBJECTS:starling_test_main>
  ${PROJECT_SOURCE_DIR}/deploy/firmware/library/starling_agent_driver.cpp)
target_link_libraries(agent_api_test PRIVATE starling_build doctest::doctest starling::deploy)
add_test(NAME "firmware: the library's C interface" COMMAND agent_api_test)

get_property(tests DIRECTORY PROPERTY TESTS)
set_tests_properties(${tests} PROPERTIES LABELS firmware)
