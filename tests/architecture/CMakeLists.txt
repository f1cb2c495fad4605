# The rules of the house, held as tests.
set(check ${CMAKE_CURRENT_SOURCE_DIR}/check.py)
foreach(rule includes directions cores owners sizes names finished readmes commands
    modules program_layers primitives snippets)
  add_test(NAME "architecture: ${rule}" COMMAND ${check} ${PROJECT_SOURCE_DIR} ${rule})
  set_tests_properties("architecture: ${rule}" PROPERTIES TIMEOUT 120)
endforeach()
starling_script_test("architecture: new lines are formatted" ../format.sh)
starling_script_test("architecture: a missing toolchain is named at once"
  toolchains_test.py ${PROJECT_SOURCE_DIR})
add_test(NAME "architecture: every rule can fail"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/rules_test.py)

set(objects "")
foreach(part IN ITEMS messages transports aggregation optimizers actors deploy program)
  foreach(module IN LISTS starling_modules)
    if(TARGET starling_${part}.${module})
      list(APPEND objects $<TARGET_OBJECTS:starling_${part}.${module}>)
    endif()
  endforeach()
endforeach()
file(GENERATE OUTPUT objects.txt CONTENT "${objects}")
if(NOT starling_joined_units)  # the optimised build has several modules in one object
  starling_script_test("architecture: each module links with its dependencies alone"
    modules.py ${PROJECT_SOURCE_DIR}/cmake/modules.txt ${CMAKE_CURRENT_BINARY_DIR}/objects.txt)
endif()

# A failure is seen to be one, by the same means as everywhere else.
add_executable(canary canary.cpp $<TARGET_OBJECTS:starling_test_main>)
target_link_libraries(canary PRIVATE starling_build doctest::doctest)
add_test(NAME "architecture: canary" COMMAND canary)
set_tests_properties("architecture: canary" PROPERTIES WILL_FAIL TRUE)
starling_script_test("architecture: every test is reached"
  selection_test.py ${PROJECT_SOURCE_DIR} $<TARGET_FILE:canary>)
starling_script_test("architecture: an upgraded header is precompiled again"
  changed_headers_test.py ${PROJECT_SOURCE_DIR}/cmake/changed_headers.sh)

# must_not_compile(FILE CASES ERROR): FILE compiles as it is, and for each WRONG fails with ERROR.
function(must_not_compile file cases error)
  foreach(wrong RANGE ${cases})
    set(name "architecture: ${file} must not compile, case ${wrong}")
    if(wrong EQUAL 0)
      set(name "architecture: ${file} compiles as it is")
    endif()
    add_test(NAME ${name} COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only -DWRONG=${wrong}
      -I${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/must_not_compile/${file}.cpp)
    if(wrong GREATER 0)
      set_tests_properties(${name} PROPERTIES PASS_REGULAR_EXPRESSION ${error})
    endif()
  endforeach()
endfunction()
must_not_compile(strong_numbers 5
  "conversion from|no viable conversion|cannot convert|no match for|invalid operands")
must_not_compile(message_fields 5 "no float or double may reach CAF's serializer")
must_not_compile(opening 7
  "no matching function|invalid initialization|no member named|is private|a private constructor")

# freestanding(FILE): FILE needs no library, no heap and no exceptions; with WRONG=1 it is seen to.
function(freestanding file)
  foreach(wrong 0 1)
    set(name "architecture: ${file} needs no library, as firmware compiles it, case ${wrong}")
    add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/undefined_symbols.py
      ${CMAKE_CXX_COMPILER} ${PROJECT_SOURCE_DIR}
      ${CMAKE_CURRENT_SOURCE_DIR}/freestanding/${file}.cpp -DWRONG=${wrong})
    if(wrong EQUAL 1)
      set_tests_properties(${name} PROPERTIES PASS_REGULAR_EXPRESSION "needs: .*_Zn")
    endif()
  endforeach()
endfunction()
freestanding(msgpack)
freestanding(envelope_outside)
freestanding(datagram)

# Every word of the headers that the reference is made of can be resolved.
add_test(NAME "architecture: the reference of the C++ API is made without a warning"
  COMMAND sh -c "command -v doxygen >/dev/null || exit 77
    { cat docs/Doxyfile; echo OUTPUT_DIRECTORY = '${CMAKE_CURRENT_BINARY_DIR}/reference'; } |
      doxygen -"
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties("architecture: the reference of the C++ API is made without a warning"
  PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
