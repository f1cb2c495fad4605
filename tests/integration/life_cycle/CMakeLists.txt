add_executable(life_cycle_trainer apps/trainer.cpp)
target_link_libraries(life_cycle_trainer PRIVATE starling_build Starling::starling)
