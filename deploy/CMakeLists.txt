include(config/presets.cmake)

starling_library(deploy
  CORES
    experiments/attack/cell_log.cpp
    experiments/attack/cell_results.cpp
    experiments/attack/grid.cpp
    experiments/attack/grid_file.cpp
    experiments/attack/heat_map.cpp
    experiments/attack/results_json.cpp
    experiments/attack/scores.cpp
    experiments/attack/tables.cpp
    library/calls/network_settings.cpp
    config/combinations.cpp
    config/config_error.cpp
    config/document.cpp
    config/key.cpp
    config/keys/adversaries.cpp
    config/keys/aggregation.cpp
    config/keys/data.cpp
    config/keys/federated.cpp
    modules/network/hosts_keys.cpp
    modules/network/file_marks.cpp
    config/keys/learning.cpp
    config/keys/operation.cpp
    modules/workloads/optimizing_keys.cpp
    modules/privacy/privacy_keys.cpp
    modules/secure/secure_keys.cpp
    config/keys/programs/program.cpp
    modules/edge/radio_keys.cpp
    modules/workloads/reinforcement_keys.cpp
    config/keys/swarm.cpp
    config/keys/table_column.cpp
    config/lasting_keys.cpp
    config/number.cpp
    config/overrides.cpp
    config/quantity.cpp
    config/reference.cpp
    config/swarm_file.cpp
    config/value.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/config/presets.cpp
    library/extension/start_model.cpp
    fleet/fleet_course.cpp
    fleet/fleet_file.cpp
    fleet/fleet_plan.cpp
    fleet/fleet_results.cpp
    fleet/guard.cpp
    fleet/guard_talk.cpp
    fleet/status/metrics_text.cpp
    fleet/status/node_status.cpp
    server/live/live_page.cpp
    server/live/swarm_view.cpp
    fleet/provision/host_names.cpp
    fleet/provision/host_placement.cpp
    fleet/provision/hosts_text.cpp
    fleet/provision/start_script.cpp
    fleet/provision/tar_archive.cpp
    report/audit_lines.cpp
    report/diagnosis/agent_warnings.cpp
    report/diagnosis/diagnosis.cpp
    report/diagnosis/imbalance.cpp
    report/held_out/held_out_figure.cpp
    report/held_out/held_out_json.cpp
    report/held_out/judgement_report.cpp
    report/held_out/precision_recall.cpp
    report/html_report.cpp
    report/members/counted_figure.cpp
    report/members/counted_json.cpp
    modules/network/deployment_view.cpp
    report/members/kept_out.cpp
    report/members/node_labels.cpp
    report/members/record_check.cpp
    report/members/record_json.cpp
    report/figures/node_names.cpp
    report/figures/text_table.cpp
    report/figures/objective_json.cpp
    report/page/audit_table.cpp
    report/page/axis.cpp
    report/page/earlier_wording.cpp
    report/page/markup.cpp
    report/page/page_script.cpp
    report/page/page_style.cpp
    report/page/plots.cpp
    report/page/round_buckets.cpp
    report/page/round_plots.cpp
    report/page/search/comparison.cpp
    report/page/search/contours.cpp
    report/page/search/convergence.cpp
    report/page/search/path_drawing.cpp
    report/page/search/tour_drawing.cpp
    report/memory_report.cpp
    report/model_summary.cpp
    report/tiles.cpp
    report/page/topology_drawing.cpp
    report/progress.cpp
    report/reinforcement/reinforcement_figures.cpp
    report/reinforcement/reinforcement_json.cpp
    report/rounds_csv.cpp
    report/run_directory.cpp
    modules/privacy/privacy_forecast.cpp
    report/privacy/privacy_report.cpp
    report/run_json.cpp
    report/run_summary.cpp
    report/verify_run.cpp
    fleet/schedulers/manifests.cpp
    fleet/schedulers/memory_requests.cpp
    library/state/checkpoint_file.cpp
    library/state/checkpoint_news.cpp
    library/state/finished_run.cpp
    library/state/first_data.cpp
    library/state/reputation_file.cpp
    library/state/swarm_identity.cpp
    library/state/ticket.cpp
    experiments/simulate/small_swarm_reader.cpp
    experiments/simulate/summary_text.cpp
    experiments/sweep/sweep_page.cpp
    experiments/sweep/sweep_results.cpp
    experiments/sweep/variations.cpp
    server/api/posted_job.cpp
    server/api/web_json.cpp
    cli/inputs/input_files.cpp
    cli/inputs/swarm_paths.cpp
    cli/texts/bash_completion.cpp
    cli/texts/command_reference.cpp
    cli/texts/command_tree.cpp
    cli/texts/fish_completion.cpp
    cli/texts/help_phrases.cpp
    cli/texts/help_text.cpp
    cli/texts/manual.cpp
    config/suggestions/nearest.cpp
    cli/texts/zsh_completion.cpp
  SHELLS
    embedding/running_swarm_driver.cpp
    embedding/session_driver.cpp
    embedding/swarm_actor.cpp
    embedding/trainer_actor.cpp
    experiments/attack/cell_runs_driver.cpp
    library/calls/network_driver.cpp
    gateway/emulator_driver.cpp
    jobs/job_client_driver.cpp
    library/own_host_driver.cpp
    library/extension/extension.cpp
    library/extension/extensions.cpp
    library/extension/installed_model.cpp
    server/live/live_site_driver.cpp
    server/replication_driver.cpp
    fleet/fleet_driver.cpp
    fleet/node_watch_driver.cpp
    fleet/status/scrape_driver.cpp
    fleet/provision/certificate_driver.cpp
    fleet/provision/provision_driver.cpp
    fleet/provision/site_keys_driver.cpp
    fleet/provision/site_requests_driver.cpp
    library/state/checkpoint_store_driver.cpp
    library/described_swarm.cpp
    library/guest_seat_driver.cpp
    library/model_record.cpp
    library/run_wishes.cpp
    library/saved_model.cpp
    library/swarm_builder.cpp
    library/training.cpp
    library/whole_run.cpp
    modules/inference/input_record.cpp
    modules/metrics/metrics_service.cpp
    modules/privacy/privacy_service.cpp
    modules/network/hosts_service.cpp
    modules/secure/sums_file_driver.cpp
    library/compliance/whole_run_compliance.cpp
    library/programs/whole_run_program.cpp
    library/resume/whole_run_resume.cpp
    library/earlier/earlier_run_driver.cpp
    library/resume/whole_run_identity_driver.cpp
    library/start_exchange_driver.cpp
    library/state/compliance_driver.cpp
    library/state/key_file_driver.cpp
    library/state/run_recorder_driver.cpp
    experiments/sweep/sweep_runs_driver.cpp
    server/api/web_client_driver.cpp
    server/api/web_server_driver.cpp
  DEPENDS starling::actors yaml-cpp $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> crypto)
starling_embed(starling_deploy containers/Containerfile systemd/hardening.conf
  server/live/openapi.yaml server/live/page.css server/live/page.html server/live/page.js)

if(STARLING_KNOWLEDGE)
  include(javascript/module.cmake)
  starling_embed_browser_agent(starling_deploy)
endif()
starling_optional_part(starling_deploy STARLING_KNOWLEDGE
  SHELLS server/agents/browser_routes_driver.cpp)
starling_optional_part(starling_deploy STARLING_ONNX
  CORES
    programs/policy_file.cpp
    programs/results/program_review.cpp
    programs/results/results_figures.cpp
    programs/results/results_report.cpp
  SHELLS programs/program_swarm.cpp
    modules/programs/module.cpp)
starling_optional_part(starling_deploy STARLING_RADIO
  SHELLS gateway/agent_lines_driver.cpp gateway/enrolment_driver.cpp
    gateway/mqtt_login_driver.cpp
    modules/radio/agents_service.cpp)
starling_optional_part(starling_deploy STARLING_JOBS
  SHELLS
    server/jobs/admission_routes_driver.cpp
    server/jobs/client_routes_driver.cpp
    server/jobs/deferred_response_driver.cpp
    server/jobs/job_api_driver.cpp
    server/jobs/leader_lock_driver.cpp
    server/jobs/polling_route_driver.cpp
    server/jobs/standby_driver.cpp
    server/training_desk_driver.cpp
    server/training_record.cpp
  SHELL_DEPENDS crypto)
starling_modules(starling_deploy deploy::key_registry deploy::registry)

if(NOT STARLING_SHELLS)
  return()
endif()

# All commands: starling::program(), of which the program `starling` is one use.
add_library(starling_program STATIC
  experiments/bench/bench.cpp
  cli/aggregate_command.cpp
  cli/agents/embed_command.cpp
  cli/attack_command.cpp
  cli/describe_command.cpp
  cli/export_command.cpp
  cli/flags/service_flags.cpp
  cli/generate_command.cpp
  cli/flags/flags.cpp
  cli/fleet/status_command.cpp
  cli/fleet/up_command.cpp
  cli/help/command_groups.cpp
  cli/help/complaint.cpp
  cli/help/help_commands.cpp
    modules/tools/module.cpp
    cli/help/manual_commands.cpp
  cli/help/program_tree.cpp
  cli/guests/invite_command.cpp
  cli/guests/join_command.cpp
  cli/identity/ban_command.cpp
  cli/identity/evidence_command.cpp
  cli/identity/keygen_command.cpp
  cli/identity/provision_command.cpp
  cli/identity/request_command.cpp
  cli/identity/verify_command.cpp
  cli/inputs/command_inputs.cpp
  cli/inputs/table_format.cpp
  cli/policies/evaluate_policy.cpp
  cli/model_commands.cpp
  cli/node_command.cpp
  cli/other_commands.cpp
  cli/privacy/audit_command.cpp
  cli/privacy/compliance_commands.cpp
  cli/privacy/privacy_command.cpp
  cli/process/end_signals.cpp
  cli/flags/log_lines.cpp
  cli/flags/model_loading.cpp
  cli/process/own_process.cpp
  cli/process/terminal_text.cpp
  cli/program.cpp
  cli/run_command.cpp
  cli/simulate/simulate_command.cpp
  cli/sweep/sweep_command.cpp)
starling_optional_part(starling_program STARLING_BENCHMARKS
  SHELLS
    experiments/bench/bare_actors.cpp
    experiments/bench/bench_actors.cpp
    experiments/bench/bench_aggregation.cpp
    experiments/bench/bench_compress.cpp
    experiments/bench/bench_envelope.cpp
    experiments/bench/bench_fedavg.cpp
    experiments/bench/bench_federated.cpp
    experiments/bench/bench_membership.cpp
    experiments/bench/bench_models.cpp
    experiments/bench/bench_optimize.cpp
    experiments/bench/bench_train.cpp
    experiments/bench/firmware/bench_firmware.cpp
    experiments/bench/link/bench_certificate.cpp
    experiments/bench/link/bench_link.cpp
    experiments/bench/link/exchange.cpp
    experiments/bench/link/host_pair.cpp
    experiments/bench/link/paired_host.cpp
    experiments/bench/link/raw_socket.cpp
    experiments/bench/masking/bench_masking.cpp
    experiments/bench/membership/simulated_swarm.cpp
    experiments/bench/peers/peer_libraries.cpp
    experiments/bench/reinforcement/bench_reinforcement.cpp
    experiments/bench/scaling/bench_scaling.cpp
    cli/bench_command.cpp)
if(STARLING_BENCHMARKS)
  starling_optional_part(starling_program STARLING_KNOWLEDGE
    SHELLS
      experiments/bench/knowledge/bench_agents.cpp
      experiments/bench/knowledge/bench_knowledge.cpp
      experiments/bench/knowledge/bench_vectors.cpp)
endif()
starling_optional_part(starling_program STARLING_JOBS
  SHELLS
    cli/jobs/batch_commands.cpp
    cli/jobs/command_files.cpp
    cli/jobs/job_command.cpp
    cli/jobs/job_list_command.cpp
    cli/jobs/serve_command.cpp
    cli/jobs/simulate_command.cpp
    cli/jobs/task_flags.cpp
    cli/jobs/worker_admission_commands.cpp
    cli/jobs/worker_command.cpp)
starling_optional_part(starling_program STARLING_ONNX
  SHELLS
    cli/programs/approve_command.cpp
    cli/programs/predict_results.cpp
    cli/programs/program_actions.cpp
    cli/programs/program_arguments.cpp
    cli/programs/program_command.cpp)
starling_optional_part(starling_program STARLING_KNOWLEDGE
  SHELLS
    cli/agents/agent_admission_commands.cpp
    cli/agents/agent_command.cpp
    cli/agents/agent_flags.cpp
    cli/agents/coordinator_command.cpp
    server/agents/coordinator_driver.cpp)  # here, so that the Python module does not link wabt
starling_optional_part(starling_program STARLING_NAT
  SHELLS cli/fleet/rendezvous_command.cpp)
starling_optional_part(starling_program STARLING_RADIO
  SHELLS cli/identity/enroll_command.cpp)
starling_optional_part(starling_program STARLING_ROS
  SHELLS
    cli/ros/dds/participant_driver.cpp
    cli/ros/dds/wire_types.cpp
    cli/ros/drive_command.cpp
    cli/ros/ros_command.cpp
    cli/ros/simulate_command.cpp
    cli/ros/topics_command.cpp)
include(cli/ros/dds/types.cmake)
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
