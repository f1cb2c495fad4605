add_executable(starling_first_run main.cpp
  $<TARGET_OBJECTS:starling_program_first> $<TARGET_OBJECTS:starling_deploy_first>)
get_target_property(libraries starling_deploy LINK_LIBRARIES)
target_link_libraries(starling_first_run PRIVATE ${libraries} CLI11::CLI11)
set_target_properties(starling_first_run PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
starling_quick_options(starling_first_run)
