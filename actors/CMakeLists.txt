if(NOT STARLING_SHELLS)
  set(left_out "network/peer/(host|runtime)/")  # they use the HTTP server and client
endif()
starling_library(actors EXCEPT ${left_out}
  SHELLS .*/module.cpp audit/encryption/sealed_records jobs/dispatcher/ jobs/store/
    knowledge/agent/agent_report metrics/metrics_site
  DEPENDS starling::messages starling::transports starling::aggregation starling::optimizers
  SHELL_DEPENDS CAF::core CAF::io CAF::openssl prometheus-cpp::core crypto)
target_link_libraries(starling_actors PRIVATE
  $<BUILD_INTERFACE:starling_msgpack> $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
target_compile_definitions(starling_actors PRIVATE STARLING_VERSION="${PROJECT_VERSION}")

if(STARLING_JOBS AND STARLING_SHELLS)
  target_link_libraries(starling_actors PUBLIC sqlite3 wabt)
  include(jobs/sandbox/runtime.cmake)
  # The headers of wabt are not valid C++20 for g++ 12.
  starling_sources(wabt_sources ONLY jobs/sandbox/wabt_)
  set_source_files_properties(${wabt_sources} PROPERTIES COMPILE_OPTIONS -std=c++17)
endif()

starling_modules(starling_actors actors::registry)
