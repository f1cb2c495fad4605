include(config/presets.cmake)

# With the servers that run jobs, so that the Python module does not link wabt.
set(commands cli/ experiments/bench/ modules/tools/module server/agents/coordinator_driver
  "server/federation/(hub|site)/")
starling_sources(command_texts ONLY "cli/inputs/(input_files|swarm_paths)" cli/texts/)
starling_library(deploy EXCEPT ${commands} firmware/ python/
  ALSO ${command_texts} ${CMAKE_CURRENT_BINARY_DIR}/config/presets.cpp
  DEPENDS starling::actors yaml-cpp $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> crypto)
target_compile_definitions(starling_deploy PRIVATE STARLING_VERSION="${PROJECT_VERSION}")
starling_embed(starling_deploy containers/Containerfile containers/Containerfile.python
  systemd/hardening.conf
  server/live/openapi.yaml server/live/page.css server/live/page.html server/live/page.js
  server/federation/pages/workspace.js)

if(STARLING_KNOWLEDGE)
  include(javascript/module.cmake)
  starling_embed_browser_agent(starling_deploy)
endif()
starling_modules(starling_deploy deploy::key_registry deploy::registry)

# All commands: starling::program(), of which the program `starling` is one use.
if(NOT STARLING_BENCHMARKS)
  set(left_out experiments/bench/knowledge/ experiments/bench/devices/)
endif()
starling_sources(sources ONLY ${commands} EXCEPT cli/main.cpp ${command_texts} ${left_out})
add_library(starling_program STATIC ${sources})
include(cli/ros/dds/types.cmake)
foreach(site IN ITEMS north south west)
  file(READ ../examples/hospitals/data/${site}.csv table)
  starling_embed_text(deploy/cli/federation/${site}.csv "${table}")
endforeach()
target_include_directories(starling_program PRIVATE ${PROJECT_BINARY_DIR}/embedded)
target_link_libraries(starling_program
  PUBLIC starling::deploy PRIVATE $<BUILD_INTERFACE:starling_build> $<BUILD_INTERFACE:CLI11::CLI11>)
target_compile_definitions(starling_program PRIVATE STARLING_VERSION="${PROJECT_VERSION}")
if(NOT STARLING_OPTIMISED)
  target_compile_definitions(starling_program PRIVATE STARLING_QUICK_BUILD)
endif()
set_target_properties(starling_program PROPERTIES EXPORT_NAME program)
starling_modules(starling_program deploy::command_registry)

if(NOT STARLING_PROGRAM)
  return()
endif()

add_executable(starling cli/main.cpp)
target_link_libraries(starling PRIVATE starling_build starling_program)
set_target_properties(starling PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
include(StarlingTexts)
