add_executable(starling_first_run main.cpp)
target_compile_options(starling_first_run PRIVATE -Og)
foreach(part IN ITEMS program deploy actors optimizers aggregation transports messages)
  target_sources(starling_first_run PRIVATE $<TARGET_OBJECTS:starling_${part}_first>)
  get_target_property(libraries starling_${part} LINK_LIBRARIES)
  list(FILTER libraries EXCLUDE REGEX "^starling::")
  target_link_libraries(starling_first_run PRIVATE ${libraries})
endforeach()
target_include_directories(starling_first_run PRIVATE ${PROJECT_SOURCE_DIR})
# Functions that this swarm never calls are not compiled yet.
target_link_options(starling_first_run PRIVATE -no-pie LINKER:--unresolved-symbols=ignore-all)
set_target_properties(starling_first_run PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
