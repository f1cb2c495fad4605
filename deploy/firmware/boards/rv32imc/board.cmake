set(CMAKE_TOOLCHAIN_FILE ${root}/deploy/toolchains/rv32imc.cmake)
set(board_sources ${CMAKE_CURRENT_LIST_DIR}/rv32imc_driver.cpp)
list(APPEND board_sources ${CMAKE_CURRENT_LIST_DIR}/../runtime/memory_driver.cpp)
set(board_script ${CMAKE_CURRENT_LIST_DIR}/rv32imc.ld)
