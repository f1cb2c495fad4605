# How tests are declared. A test in a group of tests/groups.sh has the group's name as its label.

# starling_joined_tests(NAME RESULT SOURCE…): the sources as few units, which RESULT lists. Each has
# up to 24 files that are neighbours. Tests of Highway's kernels read their own file and stay alone.
function(starling_joined_tests name result)
  set(units "")
  set(rest "")
  foreach(source IN LISTS ARGN)
    cmake_path(ABSOLUTE_PATH source)
    file(STRINGS ${source} kernel REGEX "hwy/")
    if(kernel OR NOT source MATCHES "_test\\.cpp$")
      list(APPEND units ${source})
    else()
      list(APPEND rest ${source})
    endif()
  endforeach()
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/StarlingJoinTests.cmake)
  set(number 0)
  while(rest)
    list(SUBLIST rest 0 24 part)
    list(REMOVE_ITEM rest ${part})
    math(EXPR number "${number} + 1")
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${name}_${number}.cpp)
    add_custom_command(OUTPUT ${unit} DEPENDS ${part} ${script} VERBATIM
      COMMAND ${CMAKE_COMMAND} -Dunit=${unit} "-Dsources=${part}" -P ${script})
    list(APPEND units ${unit})
  endwhile()
  set(${result} ${units} PARENT_SCOPE)
endfunction()

# starling_test(NAME SOURCES a.cpp… DEPENDS t… [SERIAL]): one doctest program; each case is a CTest
# test, beside which no other runs if SERIAL. A case of the test suite "soak" or "devices" is in
# that group.
function(starling_test name)
  cmake_parse_arguments(arg "SERIAL" "" "SOURCES;DEPENDS" ${ARGN})
  if(STARLING_UNITY)
    starling_joined_tests(${name} arg_SOURCES ${arg_SOURCES})
  endif()
  add_executable(${name} ${arg_SOURCES} $<TARGET_OBJECTS:starling_test_main>)
  target_link_libraries(${name} PRIVATE starling_build doctest::doctest ${arg_DEPENDS})
  # Two properties, because the discovery splits a list of variables into property names. A case
  # that cannot run here says so in a message; CTest then counts it as skipped, by name.
  set(properties TIMEOUT 600 RUN_SERIAL ${arg_SERIAL}
    ENVIRONMENT OPENBLAS_NUM_THREADS=1
    ENVIRONMENT_MODIFICATION OPENBLAS_CORETYPE=set:HASWELL
    SKIP_REGULAR_EXPRESSION "MESSAGE:.skipped:")
  # The first word of TEST_SPEC is a pattern for the names of the cases; the others are options.
  doctest_discover_tests(${name} TEST_PREFIX "${name}: "
    TEST_SPEC * --test-suite-exclude=soak,devices PROPERTIES ${properties})
  foreach(group IN ITEMS soak devices)
    doctest_discover_tests(${name} TEST_PREFIX "${name}: "
      TEST_SPEC * --test-suite=${group} PROPERTIES ${properties} LABELS ${group})
  endforeach()
endfunction()

# starling_script_test(NAME SCRIPT [ARGUMENT…] [GROUP name] [TIMEOUT seconds] [SERIAL])
# A script of the current folder, run with the arguments. Exit status 77: skipped.
function(starling_script_test name script)
  cmake_parse_arguments(PARSE_ARGV 2 arg "SERIAL" "GROUP;TIMEOUT" "")
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 600)
  endif()
  cmake_path(ABSOLUTE_PATH script)
  add_test(NAME "${name}" COMMAND ${script} ${arg_UNPARSED_ARGUMENTS})
  set_tests_properties("${name}" PROPERTIES
    TIMEOUT ${arg_TIMEOUT} RUN_SERIAL ${arg_SERIAL} SKIP_RETURN_CODE 77 LABELS "${arg_GROUP}")
endfunction()
