add_executable(life_cycle_trainer apps/trainer.cpp)
target_link_libraries(life_cycle_trainer PRIVATE starling_build Starling::starling)

set(programs $<TARGET_FILE:starling> $<TARGET_FILE:life_cycle_trainer>)
starling_script_test("life cycle: the table is complete, and three of its rows hold"
  life_cycle_test.py ${programs} -k Table -k native_none_hosts_gossip
  -k native_row_privacy_one_process_star -k reinforcement_member_privacy_one_process_star)
