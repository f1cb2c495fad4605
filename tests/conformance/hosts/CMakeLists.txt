file(GLOB sources CONFIGURE_DEPENDS *_test.cpp)
starling_test(hosts_tests SERIAL  # it waits for threads, and listens
  SOURCES ${sources} ${PROJECT_SOURCE_DIR}/deploy/experiments/bench/link/paired_host.cpp
  DEPENDS starling::actors)
