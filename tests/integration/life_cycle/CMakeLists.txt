add_executable(life_cycle_trainer apps/trainer.cpp)
target_link_libraries(life_cycle_trainer PRIVATE starling_build Starling::starling)

set(programs $<TARGET_FILE:starling> $<TARGET_FILE:life_cycle_trainer>)
starling_script_test("life cycle: the table is complete, and three of its rows hold"
  life_cycle_test.py ${programs} -k Table -k native_none_hosts_gossip
  -k native_row_privacy_one_process_star -k reinforcement_member_privacy_one_process_star)

foreach(place OneProcess Hosts Federation)
  starling_script_test("life cycle: the rows of ${place} hold"
    life_cycle_test.py ${programs} ${place} GROUP life_cycle TIMEOUT 2400 SERIAL)
endforeach()
starling_script_test("life cycle: the rows of Cluster hold"
  ../clusters/engines.py slurm ${CMAKE_CURRENT_SOURCE_DIR}/life_cycle_test.py ${programs} Cluster
  GROUP life_cycle TIMEOUT 2400 SERIAL)
starling_script_test("life cycle: private gossip hosts end with one true adapter"
  adapters_test.py $<TARGET_FILE:starling> GROUP life_cycle SERIAL)
