set(CMAKE_TOOLCHAIN_FILE ${root}/deploy/toolchains/cortex-m3.cmake)
set(board_sources ${CMAKE_CURRENT_LIST_DIR}/../mps2/mps2_driver.cpp)
list(APPEND board_sources ${CMAKE_CURRENT_LIST_DIR}/../runtime/memory_driver.cpp)
set(board_script ${CMAKE_CURRENT_LIST_DIR}/../mps2/mps2.ld)
