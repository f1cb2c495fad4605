#include "actors/core/resources/training_memory.hpp"

#include <algorithm>
#include <cmath>
#include <variant>

#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::actors {

namespace {

double float_bytes(std::size_t numbers) {
  return static_cast<double>(numbers) * sizeof(float);
}

bool carries_variate(const swarm_options& options) {
  return std::holds_alternative<strategy::scaffold>(options.strategy) ||
         std::holds_alternative<strategy::feddyn>(options.strategy);
}

double local_moments(const strategy::gradient& optimizer) {
  return std::visit(
      [](const auto& how) -> double {
        if constexpr (requires { how.sharded; }) {
          return how.sharded ? 0 : 2;
        } else {
          return how.momentum != 0 ? 1 : 0;
        }
      },
      optimizer);
}

bool needs_gradient_buffer(const swarm_options& options, const workload& sizes) {
  const auto& work = optimizers::work_of(*sizes.optimizer);
  const auto* sgd = std::get_if<strategy::sgd>(&*sizes.optimizer);
  const bool decays = sgd != nullptr && sgd->weight_decay != 0;
  const bool plain = !decays && local_moments(*sizes.optimizer) == 0 &&
                     !std::holds_alternative<strategy::fedprox>(*sizes.optimizer);
  return !plain || !sizes.steps_in_place || work.micro_batches > 1 || work.clip != 0 ||
         work.ditto > 0 || sizes.trained < sizes.parameters || carries_variate(options);
}

}  // namespace

training_memory training_memory_of(const swarm_options& options, const workload& sizes,
                                   const process_load& load) {
  training_memory memory;
  if (!sizes.optimizer) return memory;
  const auto& work = optimizers::work_of(*sizes.optimizer);
  const double trained = float_bytes(sizes.trained);
  memory.moments = local_moments(*sizes.optimizer) * trained;
  memory.node_state = memory.moments;
  double per_step = needs_gradient_buffer(options, sizes) ? trained : 0;
  double per_thread = 0;
  if (work.ditto > 0) memory.node_state += trained + memory.moments;
  if (carries_variate(options)) {  // its own variate, and the model without the swarm's
    memory.node_state += 2 * trained;
    per_step += trained;
  }
  if (sizes.shared < sizes.trained) {  // the adopted model and the last proposal, both whole
    memory.frozen += trained;
    memory.node_state += 2 * trained;
    per_step += trained;
  }
  if (sizes.trained < sizes.parameters) {
    // The first and the final model, and for each step the whole model and its gradient.
    memory.frozen += 2 * float_bytes(sizes.parameters);
    per_thread += 2 * float_bytes(sizes.parameters);
  }
  const auto parts = static_cast<double>(std::min(work.micro_batches, work.batch));
  const double threads_of_node = std::floor(load.threads / std::max(1.0, load.nodes));
  const double side_by_side = std::clamp(threads_of_node, 1.0, std::max(1.0, parts));
  const double all_gradients = parts > 1 ? (side_by_side > 1 ? parts - 1 : 1) * trained : 0;
  const bool by_layer = std::holds_alternative<dataset::text>(options.data) &&
                        sizes.trained == sizes.parameters &&
                        !optimizers::storage_of(options.model).halves;
  constexpr double share_of_largest_layer = 0.25;  // about that of GPT-2's embedding
  per_step += all_gradients <= 32 << 20
                  ? all_gradients
                  : side_by_side * trained * (by_layer ? share_of_largest_layer : 1);
  memory.gradients = load.busy * (per_step + side_by_side * per_thread);
  memory.activations = load.busy * side_by_side * (sizes.step.stored + sizes.step.scratch);
  return memory;
}

std::size_t update_elements(const swarm_options& options, const workload& sizes) {
  return sizes.shared * (carries_variate(options) ? 2 : 1);
}

double server_moments(const swarm_options& options) {
  const auto is_sharded = [](const auto& how) {
    if constexpr (requires { how.sharded; }) return how.sharded;
    return false;
  };
  if (std::visit(is_sharded, options.strategy)) return 2;
  return std::visit(
      [](const auto& step) -> double {
        if constexpr (requires { step.beta1; }) return 2;
        if constexpr (requires { step.momentum; }) return 1;
        return 0;
      },
      options.server.step);
}

}  // namespace starling::actors
