#pragma once

#include "actors/core/plan/host_services.hpp"
#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/plan/plug_ins.hpp"
#include "actors/core/plan/prepared.hpp"
#include "actors/core/plan/remote_worker.hpp"
#include "actors/core/plan/run_settings.hpp"
#include "messages/types/hook.hpp"
#include "optimizers/core/data/member_paths.hpp"
#include "optimizers/core/data/partition.hpp"

namespace caf {
class actor_system_config;
}  // namespace caf

namespace starling {
class topics;
namespace messages {
class identity;
}  // namespace messages
}  // namespace starling

namespace starling::actors {

class audit_log;
struct incompatibility;
struct run_context;
struct spawned_swarm;
struct wiring;
struct workload;

/// What modules add to preparing and running a swarm. Most entries are named after the function
/// that fills them, which documents them.
struct registry {
  using shared_plan = std::shared_ptr<const plan>;
  using rows = std::span<const messages::contribution>;

  // Rows of the compatibility table. The first conflict is reported, so their places are fixed.
  module_steps<std::vector<incompatibility>&> workload_rejections, stage_rejections;
  module_steps<std::vector<incompatibility>&> workload_warnings, stage_warnings;

  // Workloads.
  module_hook<void(prepared&, const plug_ins&)> add_searchers{"workloads"};
  module_hook<plan(swarm_options, const plug_ins&, const run_context&)> plan_shared_search{
      "workloads"};
  module_hook<prepared(swarm_options, const plug_ins&)> prepare_shared_search{"workloads"};
  module_hook<void(prepared&, const plug_ins&)> add_reinforcement_learners{"workloads"};
  module_hook<workload(prepared&, const plug_ins&)> policy_workload{"workloads"};
  module_hook<optimizers::strategy_factory(const swarm_options&)> process_members{"workloads"};
  module_hook<optimizers::strategy_factory(optimizers::strategy_factory,
                                           std::function<void(const std::string&)>)>
      warning_of_unsaved_state{"workloads"};
  module_hook<learner_factory(prepared&, learner_factory)> with_agents{"edge"};
  module_hook<remote_worker*(stand_in*)> as_worker{"edge"};
  module_hook<void(const wiring&)> spawn_radio_links{"edge"};
  module_hook<plan(swarm_options, const plug_ins&, const run_context&)> plan_split{"split"};
  module_hook<prepared(swarm_options, const plug_ins&)> prepare_split{"split"};
  module_hook<void(struct memory_forecast&, const plug_ins&)> forecast_split{"split"};

  // Preparation.
  module_hook<void(plan&)> add_buckets{"secure"};
  module_hook<void(plan&, const plug_ins&)> open_privacy_account{"privacy"};
  module_hook<messages::result<optimizers::data_split, optimizers::data_error>(
      const swarm_options&, std::span<const optimizers::member_table>)>
      load_private_data{"privacy"};
  module_hook<optimizers::shares(const optimizers::data_split&, const swarm_options&, std::size_t)>
      private_shares{"privacy"};
  module_hook<learner_factory(prepared&, const optimizers::model&, const strategy::gradient&,
                              learner_factory)>
      with_row_privacy{"privacy"};
  module_hook<void(plan&, std::size_t)> add_client_privacy{"privacy"};
  module_steps<plan&> after_strategies;
  module_steps<plan&> before_adversaries;

  // Round stages.
  module_hook<std::unique_ptr<leaf_mask_stage>(messages::node_id, shared_plan)> mask_leaf{"secure"};
  module_hook<std::unique_ptr<peer_mask_stage>(messages::node_id, shared_plan)> mask_peer{"secure"};
  module_hook<std::unique_ptr<unmask_stage>(shared_plan)> unmask{"secure"};
  module_hook<std::vector<messages::contribution>(const plan&, rows, messages::round_number)>
      announced_bucket_means{"secure"};
  module_hook<std::vector<messages::contribution>(const plan&, rows)> honest_bucket_means{"secure"};
  module_hook<messages::tensor(const plan&, messages::node_id, std::span<const messages::node_id>,
                               rows, const messages::tensor&)>
      update_for_bucket_mean{"secure"};

  // The run.
  module_steps<plan&, const run_settings&> before_run;
  module_steps<const plan&, round_report&, std::optional<stop_reason>&> round_closed;
  module_steps<const plan&, std::map<std::string, std::string>&> checkpoint_notes;
  module_steps<plan&> before_snapshots;
  module_steps<const plan&, archive&> snapshot;
  module_steps<const plan&, run_result&> summarise;  ///< By the monitor.
  module_steps<const plan&, run_result&> after_run;

  // Other processes.
  module_hook<void(caf::actor_system_config&, const hosts_options&, const host_settings&)>
      configure_host{"network"};
  module_hook<std::unique_ptr<host_connections>(const spawned_swarm&, const run_settings&)>
      connect_hosts{"network"};
  module_hook<std::shared_ptr<result_agreement>(shared_plan)> agree_on_result{"network"};
  module_hook<std::shared_ptr<const messages::identity>(const host_settings&)> identity_of{
      "network"};
  module_hook<std::shared_ptr<topics>(run_settings&)> open_topics{"network"};
  module_hook<void(run_settings&, std::shared_ptr<audit_log>)> cosign_log{"network"};
  module_hook<std::atomic<std::uint64_t>&(host_counters&)> largest_message{"network"};
  /// The bytes that must be under way to fill the longest link.
  module_hook<std::size_t(const host_counters&)> bytes_in_transit{"network"};
};

void add_modules(registry& into);
inline const registry& modules() {
  return filled_registry<registry>();
}

}  // namespace starling::actors
