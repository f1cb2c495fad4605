starling_script_test("formal: Spin finds no violation, and one without each guard" spin_test.py)
starling_script_test("formal: a second implementation of secure sums gives the golden bytes"
  ../aggregation/secure/golden.py)

add_library(formal_models OBJECT explore.cpp)
target_link_libraries(formal_models PUBLIC starling_build starling::actors)

add_executable(explore)
target_link_libraries(explore PRIVATE formal_models)
foreach(model IN ITEMS round_all round_quorum round_semi_synchronous round_asynchronous
    replay_window replay_saved replay_sessions sum_member_restart sum_leader_restart sum_dishonest)
  add_test(NAME "formal: the real cores keep the invariants of ${model}" COMMAND explore ${model})
  set_tests_properties("formal: the real cores keep the invariants of ${model}"
    PROPERTIES TIMEOUT 600)
endforeach()

# The same models with copies of the cores in which a guard can be removed. The copies come before
# the libraries, so the linker takes their definitions.
set(copies ${CMAKE_CURRENT_BINARY_DIR}/weakened)
add_custom_command(OUTPUT ${copies}/weakened.cpp DEPFILE ${copies}/weakened.d
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/guards.py copy ${copies} DEPENDS guards.py VERBATIM)
add_executable(explore_weakened ${copies}/weakened.cpp)
target_include_directories(explore_weakened BEFORE PRIVATE ${copies})
set_property(TARGET explore_weakened PROPERTY STARLING_PRECOMPILED standard)  # no original header
target_link_libraries(explore_weakened PRIVATE formal_models)
target_link_options(explore_weakened PRIVATE LINKER:--allow-multiple-definition)
starling_script_test("formal: removing any guard of the real cores gives a counterexample"
  guards.py check $<TARGET_FILE:explore_weakened> GROUP formal TIMEOUT 1200)
