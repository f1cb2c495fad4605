set(CMAKE_TOOLCHAIN_FILE ${root}/deploy/toolchains/cortex-m7.cmake)
set(board_sources ${CMAKE_CURRENT_LIST_DIR}/stm32h743_driver.cpp)
list(APPEND board_sources ${CMAKE_CURRENT_LIST_DIR}/../runtime/memory_driver.cpp)
set(board_script ${CMAKE_CURRENT_LIST_DIR}/stm32h743.ld)
