# What the groups asan, tsan and fuzz run besides unit tests and fuzz targets.
# Never built: it tells clang-tidy and editors how the sources are compiled.
add_library(planted_sources OBJECT EXCLUDE_FROM_ALL
  planted.cpp planted_fuzz.cpp planted_law_fuzz.cpp)
target_link_libraries(planted_sources PRIVATE starling_build starling::actors)
if(NOT STARLING_SANITIZE OR NOT TARGET starling)
  return()
endif()

# starling_planted_fault(GROUP NAME REPORT COMMAND…): passes if the output has the report.
function(starling_planted_fault group name report)
  add_test(NAME "${group}: ${name} is found" COMMAND ${ARGN})
  set_tests_properties("${group}: ${name} is found" PROPERTIES
    LABELS ${group} PASS_REGULAR_EXPRESSION "${report}" TIMEOUT 600)
endfunction()

add_executable(planted planted.cpp)
target_link_libraries(planted PRIVATE starling_build starling::actors)
if(STARLING_SANITIZE MATCHES thread)
  set(group tsan)
  starling_planted_fault(tsan "a race between actors" "data race.*adding_actor" planted race)
else()
  set(group asan)
  starling_planted_fault(asan "a use after free" "heap-use-after-free.*tensor::size"
    planted use_after_free)
  starling_planted_fault(asan "an overflow" "signed integer overflow" planted overflow)
endif()
if(STARLING_FUZZ)
  foreach(program IN ITEMS planted_fuzz planted_law_fuzz)
    add_executable(${program} EXCLUDE_FROM_ALL ${program}.cpp)
    target_link_libraries(${program} PRIVATE starling_build starling::messages)
    target_link_options(${program} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzz_targets ${program})
  endforeach()
  set(fuzz ${PROJECT_SOURCE_DIR}/tests/fuzz)
  starling_planted_fault(fuzz "a read past the input" "heap-buffer-overflow"
    ${fuzz}/fuzz.sh $<TARGET_FILE:planted_fuzz> ${fuzz}/seeds/letter -max_total_time=300)
  starling_planted_fault(fuzz "a broken law" "deadly signal.*status 1\n"
    sh -c [["$0" "$@" || echo "status $?"]]
    ${fuzz}/fuzz.sh $<TARGET_FILE:planted_law_fuzz> ${fuzz}/seeds/letter)
endif()

# starling_sanitized(NAME SCRIPT [CASE…]): the program's processes under the sanitizer.
function(starling_sanitized name script)
  starling_script_test("${group}: ${name}" no_reports.sh
    ${PROJECT_SOURCE_DIR}/tests/integration/${script} $<TARGET_FILE:starling> ${ARGN}
    GROUP ${group} TIMEOUT 1800)
endfunction()
starling_sanitized("a run, two hosts and a job server, whose actors fail"
  supervision/failures_test.py Programs)
starling_sanitized("a federation, whose actors fail" supervision/failures_test.py Federation)
starling_sanitized("runs that stop early, hosts and jobs" supervision/sanitized_test.py Programs)
starling_sanitized("a federation's runs" supervision/sanitized_test.py Federation)
