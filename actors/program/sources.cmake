# Included by actors/CMakeLists.txt; paths are from there.
starling_optional_part(starling_actors STARLING_ONNX
  CORES
    program/components/contract.cpp
    program/components/data_components.cpp
    program/components/hnsw_index.cpp
    program/components/index_components.cpp
    program/components/learning_components.cpp
    program/components/network_components.cpp
    program/components/registry.cpp
    program/control/control_node.cpp
    program/part/install.cpp
    program/part/install_checks.cpp
    program/part/local_run.cpp
    program/part/part.cpp
    program/part/part_exchanges.cpp
    program/part/part_message.cpp
    program/part/part_plan.cpp
    program/part/part_snapshot.cpp
    program/part/part_steps.cpp
    program/roles/component.cpp
    program/roles/data_source.cpp
    program/roles/roles.cpp
    program/roles/saved_values.cpp)

# Federated programs in a swarm.
starling_optional_part(starling_actors STARLING_ONNX
  CORES
    program/member/part_member.cpp
    program/member/part_member_rounds.cpp
    program/member/protected_sums.cpp
    program/site/approval.cpp
    program/swarm/program_plan.cpp
    program/wire/masked_sums.cpp
    program/wire/packet_stream.cpp
    program/wire/stream_items.cpp
  SHELLS
    program/site/approval_review_driver.cpp
    program/site/site_folder_driver.cpp
    program/swarm/part_installer_driver.cpp
    program/swarm/program_process_driver.cpp)
