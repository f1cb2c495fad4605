# Builds the ESP-IDF example of the package at PACKAGE for one of QEMU's machines, and writes an
# Arduino platform for that machine, which compiles as ARDUINO_STANDARD. See stand_in.h.
cmake_minimum_required(VERSION 4.4)
cmake_path(SET root NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../../../..)
set(BOARD rv32imc CACHE STRING "")
set(ARDUINO_STANDARD gnu++2b CACHE STRING "")
set(ARDUINO_MCU rv32imc CACHE STRING "")
include(${root}/deploy/firmware/boards/${BOARD}/board.cmake)
project(stand_in_sdk C CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none

set(core ${PROJECT_BINARY_DIR}/hardware/qemu/riscv/cores/stand_in)
foreach(header Arduino bootloader_random driver/uart esp_random esp_system freertos/FreeRTOS
    LittleFS RadioLib)
  file(WRITE ${core}/${header}.h "#include \"${PROJECT_SOURCE_DIR}/stand_in.h\"\n")
endforeach()
set(flags "-Os -ffunction-sections -fdata-sections -Wall -Wextra -Werror")
string(APPEND CMAKE_C_FLAGS " ${flags}")
string(APPEND CMAKE_CXX_FLAGS " ${flags} -std=gnu++2b -fno-exceptions -fno-rtti")
set(CMAKE_EXE_LINKER_FLAGS
  "-nostartfiles -L${root}/deploy/firmware/boards/runtime -T ${board_script}")

add_library(platform STATIC stand_in.cpp radio_and_files.cpp ${board_sources})
target_include_directories(platform PRIVATE ${root})
configure_file(platform.txt hardware/qemu/riscv/platform.txt @ONLY)
file(WRITE ${core}/../../boards.txt
  "virt.name=virt\nvirt.build.board=VIRT\nvirt.build.core=stand_in\n"
  "virt.build.mcu=${ARDUINO_MCU}\n")

macro(idf_component_register)
  cmake_parse_arguments(component "" "" "SRCS;INCLUDE_DIRS" ${ARGN})
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME COMPONENT_LIB)
  add_library(${COMPONENT_LIB} OBJECT ${component_SRCS})
  target_include_directories(${COMPONENT_LIB} PUBLIC ${component_INCLUDE_DIRS}
    PRIVATE ${core} ${root}/build/firmware/libsodium/src/libsodium/include)
endmacro()
add_subdirectory(${PACKAGE} component)
add_subdirectory(${PACKAGE}/examples/idf_contributor/main main)
target_link_libraries(main PRIVATE starling_agent)

add_executable(contributor)
target_link_libraries(contributor PRIVATE
  main starling_agent ${root}/build/firmware/rv32imc/libcrypto.a platform)
set_target_properties(contributor PROPERTIES SUFFIX .elf LINKER_LANGUAGE C)
