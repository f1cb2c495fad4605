# The images of one board. build.sh gives this what it needs.
cmake_minimum_required(VERSION 4.4)
set(BOARD mps2-an500 CACHE STRING "A folder in boards/")
set(SODIUM "" CACHE PATH "The sources of libsodium 1.0.18; empty: embedded_min alone")
set(PARAMETERS 0 CACHE STRING "How many the model may have; 0: as messages/agent/profile.hpp says")
set(SAMPLES "" CACHE FILEPATH "A table of samples to compile in")
cmake_path(SET root NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../..)
include(boards/${BOARD}/board.cmake)
project(starling_firmware C CXX)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none

file(STRINGS ${root}/CMakeLists.txt version REGEX "^project")
string(REGEX MATCH "[0-9.]+" version "${version}")
set(CMAKE_CXX_STANDARD 20)
set(for_cpp -fno-exceptions -fno-rtti -fno-threadsafe-statics
  -Wall -Wextra -Wconversion -Wshadow -Werror -Wno-psabi)
add_compile_options(-Os -g -DNDEBUG -ffunction-sections -fdata-sections
  "$<$<COMPILE_LANGUAGE:CXX>:${for_cpp}>")
include_directories(${root})
include(crypto/crypto.cmake)

set(loops ${root}/messages/agent/packed_change.cpp ${root}/optimizers/embedded/small_mlp.cpp)
set_source_files_properties(${loops} PROPERTIES
  COMPILE_OPTIONS "-O2;-fno-schedule-insns;-fno-if-conversion2;-fno-split-ivs-in-unroller")
add_library(core STATIC ${loops} ${board_sources}
  ${root}/actors/edge/agent/agent.cpp
  ${root}/messages/agent/agent_session.cpp
  ${root}/transports/framing/fragments.cpp)
target_link_libraries(core PUBLIC crypto)

# image(NAME SOURCE…): NAME.elf, NAME.bin, and its sizes in NAME.txt.
function(image name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE core crypto core)
  set(runtime ${PROJECT_SOURCE_DIR}/boards/runtime)
  target_link_options(${name} PRIVATE
    -nostartfiles -Wl,--gc-sections -L${runtime} -T ${board_script})
  set(check ${PROJECT_SOURCE_DIR}/check_image.py)
  # As C: nothing of the C++ library is linked.
  set_target_properties(${name} PROPERTIES SUFFIX .elf LINKER_LANGUAGE C
    LINK_DEPENDS "${board_script};${runtime}/sections.ld;${check}")
  add_custom_command(TARGET ${name} POST_BUILD COMMAND ${check} $<TARGET_FILE:${name}>)
endfunction()

if(SAMPLES)
  set(samples ${PROJECT_BINARY_DIR}/samples.inc)
  add_custom_command(OUTPUT ${samples} DEPENDS ${SAMPLES}
    COMMAND ${PROJECT_SOURCE_DIR}/embed_samples.py ${SAMPLES} ${samples} VERBATIM)
  set_source_files_properties(agent/main.cpp PROPERTIES
    OBJECT_DEPENDS ${samples} COMPILE_DEFINITIONS STARLING_SAMPLES="${samples}")
endif()
foreach(profile IN LISTS profiles)
  image(${profile} agent/main.cpp)
  target_compile_definitions(${profile} PRIVATE
    STARLING_PROFILE=${profile} STARLING_PARAMETERS=${PARAMETERS} STARLING_VERSION="${version}")
endforeach()

if(BOARD MATCHES "^(mps2|rv32imc$)")
  add_library(parts OBJECT bench/parts_driver.cpp)
  image(bench bench/main.cpp $<TARGET_OBJECTS:parts>)
  image(kernel_check ${root}/tests/integration/firmware/kernel_check.cpp)
endif()
if(BOARD MATCHES "^mps2")
  image(transcoder ${root}/tests/integration/firmware/transcoder.cpp)
  foreach(part codec link)
    image(${part} $<TARGET_OBJECTS:parts>)
    # No board: these are weighed, not run.
    target_link_options(${part} PRIVATE -Wl,--entry=${part}_alone
      -Wl,--defsym=sodium_misuse=0,--defsym=abort=0,--defsym=randombytes_buf=0)
  endforeach()
endif()
