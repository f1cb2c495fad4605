# Numbered programs, as a user's own would be built; CTest runs each: ctest -L example
enable_testing()
set(STARLING_TEST_DATA "${PROJECT_SOURCE_DIR}/../shared/data" CACHE PATH
  "Real data and outside vectors that tests read in place")

# The quick build compiles them as one program, with a link to it for each.
if(STARLING_QUICK)
  add_compile_options(-Og)
endif()
if(STARLING_QUICK AND STARLING_UNITY AND STARLING_TESTS)
  add_executable(joined_examples ${PROJECT_SOURCE_DIR}/tests/support/joined_examples.cpp)
  target_link_libraries(joined_examples PRIVATE starling_build Starling::starling)
  target_compile_options(joined_examples PRIVATE -Werror=return-type)  # main is renamed
endif()
set(joined "")

# starling_example(NAME [FOLDER f/] [ARGUMENTS a…]): f/NAME.cpp, run with the arguments.
# Exit status 77: skipped.
function(starling_example name)
  cmake_parse_arguments(arg "" "FOLDER" "ARGUMENTS" ${ARGN})
  if(TARGET joined_examples)
    set(joined ${joined} ${CMAKE_CURRENT_SOURCE_DIR}/${arg_FOLDER}${name}.cpp PARENT_SCOPE)
    add_custom_command(TARGET joined_examples POST_BUILD COMMAND ln -sf joined_examples ${name})
  else()
    add_executable(${name} ${arg_FOLDER}${name}.cpp)
    target_link_libraries(${name} PRIVATE starling_build Starling::starling)
  endif()
  add_test(NAME example_${name} COMMAND ${CMAKE_CURRENT_BINARY_DIR}/${name} ${arg_ARGUMENTS})
  set_tests_properties(example_${name} PROPERTIES LABELS example TIMEOUT 300 SKIP_RETURN_CODE 77
    FIXTURES_REQUIRED state
    ENVIRONMENT_MODIFICATION XDG_STATE_HOME=set:${PROJECT_BINARY_DIR}/test-state/${name}
    ENVIRONMENT "OPENBLAS_CORETYPE=HASWELL;OPENBLAS_NUM_THREADS=1")
endfunction()

starling_example(01_hello_swarm)
starling_example(02_topologies)
starling_example(03_own_model_and_strategy)
starling_example(04_liars)
starling_example(05_mnist ARGUMENTS ${STARLING_TEST_DATA}/mnist)
starling_example(06_virtual_time)
starling_example(07_own_topology)
starling_example(08_own_rule)
starling_example(09_particles)
starling_example(10_hyper_parameters)
starling_example(11_files)
starling_example(12_own_metrics)
starling_example(13_background)
starling_example(14_search)
starling_example(ranking FOLDER agents/)
if(STARLING_KNOWLEDGE)
  starling_example(sharing FOLDER agents/)
endif()
starling_example(tampering FOLDER audit/)
starling_example(own_environment FOLDER robots/)
starling_example(drift FOLDER continual/)
if(STARLING_RADIO)
  starling_example(mixed_precision FOLDER continual/
    ARGUMENTS ${CMAKE_CURRENT_SOURCE_DIR}/continual/mixed_precision.yaml)
endif()
starling_example(peers FOLDER topics/)
starling_example(sightings FOLDER topics/)
set_property(TEST example_02_topologies example_04_liars APPEND PROPERTY LABELS slow)
if(TARGET joined_examples)
  include(StarlingTests)
  starling_joined_sources(joined_examples units SOURCES ${joined} ENTRY main)
  target_sources(joined_examples PRIVATE ${units})
endif()
add_executable(planes codec/planes.cpp)  # tests/integration/own_codec_test.py runs it
target_link_libraries(planes PRIVATE starling_build Starling::starling)
add_executable(cluster_host cluster_host.cpp)  # tests/integration/clusters runs it
target_link_libraries(cluster_host PRIVATE starling_build Starling::starling)
add_subdirectory(embedding)  # tests/integration/embedding_test.py runs its application
target_link_libraries(application PRIVATE starling_build)
target_link_libraries(matrices PRIVATE starling_build)
add_test(NAME example_matrices COMMAND matrices)
set_tests_properties(example_matrices PROPERTIES LABELS example TIMEOUT 300)
add_subdirectory(own_program)  # tests/integration/own_program_test.py runs it
add_subdirectory(module)  # tests/integration/core_test.py runs this and the next
add_executable(hello_core 01_hello_swarm.cpp)
target_link_libraries(hello_core PRIVATE starling_build Starling::core)
if(STARLING_ONNX)
  add_subdirectory(programs)
  add_test(NAME example_own_protocol COMMAND own_protocol)
  set_tests_properties(example_own_protocol PROPERTIES LABELS example TIMEOUT 300)
endif()
add_executable(reverse jobs/reverse.cpp)  # tests/integration/serve/jobs_test.py runs it
target_link_libraries(reverse PRIVATE starling_build Starling::starling)
