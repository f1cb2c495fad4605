#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/workload.hpp"
#include "actors/workloads/process/process_member_driver.hpp"
#include "actors/workloads/reinforcement/policy_task.hpp"
#include "actors/workloads/reinforcement/reinforcement.hpp"
#include "actors/workloads/reinforcement/reinforcement_plan.hpp"

namespace starling::actors {

namespace {

workload policy_workload(prepared& known, const plug_ins& own) {
  const auto& options = known.run.options;
  const auto task = policy_task_of(options, own);
  known.learned = task.learned;
  known.run.reinforcement = true;
  auto sizes = workload_of_clients(task.learned->dimension());
  sizes.data_bytes =
      static_cast<double>(task.bytes_per_node()) * static_cast<double>(options.nodes);
  return sizes;
}

optimizers::strategy_factory process_members(const swarm_options& options) {
  return [how = std::get<strategy::process>(options.strategy), nodes = options.nodes,
          seed = options.seed](messages::node_id node) -> std::unique_ptr<optimizers::strategy> {
    return std::make_unique<process_member>(how, process_place{node, nodes, seed});
  };
}

}  // namespace

void register_workloads(registry& into) {
  into.workload_rejections.add(features::reject_with_reinforcement);
  into.workload_warnings.add(features::warn_with_reinforcement);
  into.add_reinforcement_learners = add_reinforcement_learners;
  into.policy_workload = policy_workload;
  into.warning_of_unsaved_state = warning_of_unsaved_state;
  into.process_members = process_members;
}

}  // namespace starling::actors
