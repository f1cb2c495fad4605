# In a test, `python3` is that of a virtual environment, which CTest makes first. There are few, so
# that little is installed twice; a test has the one of its group. Included once all tests exist.
set(environments newest pytorch programs devices)
set(groups_of_pytorch python pytorch shipped torch clusters life_cycle)
set(groups_of_programs programs)
set(groups_of_devices devices)

# starling_give_environments(FOLDER): to the tests in that folder and below.
function(starling_give_environments folder)
  get_property(tests DIRECTORY ${folder} PROPERTY TESTS)
  foreach(test IN LISTS tests)
    get_test_property("${test}" LABELS DIRECTORY ${folder} labels)
    set(chosen newest)
    foreach(environment IN LISTS environments)
      if(labels IN_LIST groups_of_${environment})
        set(chosen ${environment})
      endif()
    endforeach()
    set_property(TEST "${test}" DIRECTORY ${folder} APPEND PROPERTY FIXTURES_REQUIRED ${chosen})
    set_property(TEST "${test}" DIRECTORY ${folder} APPEND PROPERTY ENVIRONMENT_MODIFICATION
      PATH=path_list_prepend:${PROJECT_SOURCE_DIR}/build/environments/${chosen}/bin)
    string(MD5 own "${test}")
    set_property(TEST "${test}" DIRECTORY ${folder} APPEND PROPERTY FIXTURES_REQUIRED state)
    set_property(TEST "${test}" DIRECTORY ${folder} APPEND PROPERTY ENVIRONMENT_MODIFICATION
      XDG_STATE_HOME=set:${PROJECT_BINARY_DIR}/test-state/${own})
  endforeach()
  get_property(below DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
  foreach(next IN LISTS below)
    starling_give_environments(${next})
  endforeach()
endfunction()
starling_give_environments(${CMAKE_CURRENT_SOURCE_DIR})

foreach(environment IN LISTS environments)
  set(name "python (${environment}): the newest releases are installed")
  starling_script_test(${name} ${PROJECT_SOURCE_DIR}/deploy/environment.sh
    ${CMAKE_CURRENT_SOURCE_DIR}/python/requirements/${environment}.txt TIMEOUT 1200)
  set_tests_properties(${name} PROPERTIES FIXTURES_SETUP ${environment} COST 1000)  # early
  if(NOT environment STREQUAL newest)
    set_tests_properties(${name} PROPERTIES LABELS ${environment})
  endif()
endforeach()

# No test uses the user's state folder, or finds the privacy ledgers of another test or run.
set(name "state: the folders of earlier tests are removed")
add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E rm -rf ${PROJECT_BINARY_DIR}/test-state)
set_tests_properties(${name} PROPERTIES FIXTURES_SETUP state COST 1000)
