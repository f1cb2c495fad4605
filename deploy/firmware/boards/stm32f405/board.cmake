set(CMAKE_TOOLCHAIN_FILE ${root}/deploy/toolchains/cortex-m4.cmake)
set(board_sources ${CMAKE_CURRENT_LIST_DIR}/stm32f405_driver.cpp)
list(APPEND board_sources ${CMAKE_CURRENT_LIST_DIR}/../runtime/memory_driver.cpp)
set(board_script ${CMAKE_CURRENT_LIST_DIR}/stm32f405.ld)
