if(NOT STARLING_SHELLS)
  return()
endif()
file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
starling_test(simulation_tests SOURCES ${sources} DEPENDS starling::deploy)

add_executable(simulate_hosts ../benchmarks/hosts/simulate.cpp)
target_link_libraries(simulate_hosts PRIVATE starling_build starling::deploy)
add_test(NAME "benchmark: 17 simulated hosts" COMMAND simulate_hosts gossip 17 --to-the-end)
