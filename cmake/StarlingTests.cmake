# How tests are declared. A test in a group of tests/groups.sh has the group's name as its label.

# starling_joined_sources(NAME RESULT SOURCES a.cpp… [ENTRY function]): the sources as few units of
# neighbours, which RESULT lists; see StarlingJoinTests.cmake. Without STARLING_UNITY, each source
# is a unit.
function(starling_joined_sources name result)
  cmake_parse_arguments(arg "" "ENTRY" "SOURCES" ${ARGN})
  set(unit_bytes 250000)  # at most about 40 seconds
  if(name STREQUAL actors_tests)  # CAF's templates take longer
    set(unit_bytes 140000)
  endif()
  set(total 0)
  set(offsets "")
  foreach(source IN LISTS arg_SOURCES)
    file(SIZE ${source} size)
    list(APPEND offsets ${total})
    math(EXPR total "${total} + ${size}")
  endforeach()
  set(numbers "")
  foreach(source offset IN ZIP_LISTS arg_SOURCES offsets)
    math(EXPR number "1 + ${offset} * (${total} / ${unit_bytes} + 1) / ${total}")
    if(NOT STARLING_UNITY)
      list(LENGTH numbers number)
    endif()
    list(APPEND numbers ${number})
    list(APPEND part_${number} ${source})
  endforeach()
  list(REMOVE_DUPLICATES numbers)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/StarlingJoinTests.cmake)
  set(units "")
  foreach(number IN LISTS numbers)
    set(unit ${CMAKE_CURRENT_BINARY_DIR}/${name}_${number}.cpp)
    add_custom_command(OUTPUT ${unit} DEPENDS ${part_${number}} ${script} VERBATIM
      COMMAND ${CMAKE_COMMAND} -Dunit=${unit} -Dentry=${arg_ENTRY} "-Dsources=${part_${number}}"
        -P ${script})
    list(APPEND units ${unit})
  endforeach()
  set(${result} ${units} PARENT_SCOPE)
endfunction()

# starling_test(NAME SOURCES a.cpp… DEPENDS t… [SERIAL]): one doctest program; each case is a CTest
# test, beside which no other runs if SERIAL. See tests/support/list_cases.py for its labels.
function(starling_test name)
  cmake_parse_arguments(arg "SERIAL" "" "SOURCES;DEPENDS" ${ARGN})
  if(STARLING_UNITY)
    set(joined ${arg_SOURCES})
    list(FILTER joined INCLUDE REGEX "_test\\.cpp$")
    list(REMOVE_ITEM arg_SOURCES ${joined})
    starling_joined_sources(${name} units SOURCES ${joined})
    list(APPEND arg_SOURCES ${units})
  endif()
  add_executable(${name} ${arg_SOURCES} $<TARGET_OBJECTS:starling_test_main>)
  target_link_libraries(${name} PRIVATE starling_build doctest::doctest ${arg_DEPENDS})
  set(cases ${CMAKE_CURRENT_BINARY_DIR}/${name}_cases.cmake)
  set(script ${PROJECT_SOURCE_DIR}/tests/support/list_cases.py)
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS ${script})
  add_custom_command(TARGET ${name} POST_BUILD BYPRODUCTS ${cases} VERBATIM
    COMMAND ${script} $<TARGET_FILE:${name}> ${arg_SERIAL} ${cases})
  file(CONFIGURE OUTPUT ${cases}.include @ONLY CONTENT [[
include("@cases@" OPTIONAL RESULT_VARIABLE built)
if(NOT built)
  add_test("@name@ is not built" false)
endif()
]])
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${cases}.include)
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
