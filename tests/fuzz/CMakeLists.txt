# Each NAME_fuzz.cpp is a target. One program replays the seeds of all of them, so a target that
# cannot link fails the default suite. With STARLING_FUZZ, the same units give one program of
# libFuzzer for each target instead, from which the linker drops what only the others use.
if(NOT STARLING_SHELLS)
  return()
endif()
file(GLOB sources CONFIGURE_DEPENDS *_fuzz.cpp)
starling_joined_sources(fuzz units SOURCES ${sources} ENTRY LLVMFuzzerTestOneInput)
add_library(fuzz_units OBJECT ${units})
# Never built: it tells clang-tidy and editors how each source is compiled.
add_library(fuzz_sources OBJECT ${sources})
set_target_properties(fuzz_units fuzz_sources PROPERTIES EXCLUDE_FROM_ALL ON)
foreach(target IN ITEMS fuzz_units fuzz_sources)
  target_link_libraries(${target} PUBLIC starling_build starling::deploy)
  # GCC 12 takes a list inside a variant for uninitialised.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
endforeach()

add_custom_target(fuzz_targets)
if(STARLING_FUZZ)
  target_compile_definitions(fuzz_units PRIVATE STARLING_UNREGISTERED_ENTRIES)
else()
  add_executable(replay replay.cpp)
  target_link_libraries(replay PRIVATE fuzz_units)
  add_dependencies(fuzz_targets replay)
endif()

foreach(source IN LISTS sources)
  cmake_path(GET source STEM program)
  string(REGEX REPLACE "_fuzz$" "" name ${program})
  set(seeds ${CMAKE_CURRENT_SOURCE_DIR}/seeds/${name})
  if(STARLING_FUZZ)
    add_executable(${program} EXCLUDE_FROM_ALL)
    target_link_libraries(${program} PRIVATE fuzz_units)
    target_link_options(${program} PRIVATE -fsanitize=fuzzer
      LINKER:--gc-sections,--defsym=LLVMFuzzerTestOneInput=entry_of_${program})
    add_dependencies(fuzz_targets ${program})
    starling_script_test("fuzz: ${name} finds no fault" fuzz.sh $<TARGET_FILE:${program}> ${seeds}
      GROUP fuzz TIMEOUT 86400)
  else()
    add_test(NAME "fuzz: ${name} seeds are replayed" COMMAND replay ${name} ${seeds})
    set_tests_properties("fuzz: ${name} seeds are replayed" PROPERTIES TIMEOUT 120)
  endif()
endforeach()
