if(NOT STARLING_SHELLS)
  set(left_out http/)  # it throws exceptions, which firmware cannot
endif()
starling_library(transports EXCEPT ${left_out}
  DEPENDS starling::messages
  SHELL_DEPENDS Threads::Threads OpenSSL::SSL ${CMAKE_DL_LIBS})
find_package(nlohmann_json CONFIG REQUIRED)
target_link_libraries(starling_transports PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)

if(STARLING_SHELLS)
  target_link_libraries(starling_transports PUBLIC ZLIB::ZLIB)
endif()
if(STARLING_NAT AND STARLING_SHELLS)
  target_link_libraries(starling_transports PUBLIC miniupnpc natpmp)
endif()

starling_modules(starling_transports transports::registry)
