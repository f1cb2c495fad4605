#include "actors/core/resources/workload.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/models/catalogue.hpp"
#include "optimizers/core/models/mlp.hpp"
#include "optimizers/registry.hpp"

namespace starling::actors {

namespace {

bool is_named(const optimizers::parameter_block& block, const std::vector<std::string>& parts) {
  return std::ranges::any_of(
      parts, [&](const std::string& part) { return block.name.find(part) != std::string::npos; });
}

double bytes_in(const std::shared_ptr<const optimizers::dataset>& data) {
  if (!data) return 0;
  // Each example also has an index in its node's share and in the order of the batches.
  constexpr std::size_t indices = 3;
  return static_cast<double>(sizeof(float) * (data->inputs.size() + (1 + indices) * data->size()));
}

/// Class weights and a threshold wrap the model, and hide its layers.
std::shared_ptr<const optimizers::model> unwrapped(const prepared& known, const plug_ins& own,
                                                   const strategy::local_work& work) {
  const bool wrapped = work.class_weights.any() || known.data.threshold;
  if (!wrapped || own.learned || own.make_learned) return known.learned;
  auto plain = optimizers::make_model(known.run.options.model, *known.data.train, own.embedder);
  return plain ? *plain : known.learned;
}

/// The largest micro-batch of a node with so many examples.
std::size_t examples_at_once(std::size_t examples, const strategy::local_work& work) {
  const std::size_t batch = std::min(work.batch, examples);
  const std::size_t parts = std::max<std::size_t>(1, work.micro_batches);
  return (batch + parts - 1) / parts;
}

}  // namespace

workload workload_of(const prepared& known, const plug_ins& own) {
  workload sizes = workload_of_clients(known.learned->dimension());
  sizes.data_bytes = bytes_in(known.data.train) + bytes_in(known.data.test);
  sizes.idle_nodes = static_cast<std::size_t>(std::ranges::count(known.shares, std::size_t{0}));
  if (!own.learner) sizes.optimizer = optimizers::local_optimizer(known.run.options.strategy);
  if (!sizes.optimizer) return sizes;
  const auto& work = optimizers::work_of(*sizes.optimizer);
  sizes.trained = sizes.shared = 0;
  for (const auto& block : known.learned->layout()) {
    if (!work.trainable.empty() && !is_named(block, work.trainable)) continue;
    sizes.trained += block.size();
    if (!is_named(block, work.personal)) sizes.shared += block.size();
  }
  const auto model = unwrapped(known, own, work);
  std::size_t most = known.shares.empty() ? work.batch : 0;
  std::size_t fewest = work.batch;
  for (const std::size_t share : known.shares) {
    most = std::max(most, share);
    if (share > 0) fewest = std::min(fewest, share);
  }
  sizes.step = activations_of(*model, examples_at_once(most, work));
  sizes.step_certain = activations_of(*model, examples_at_once(fewest, work)).stored;
  sizes.steps_in_place = dynamic_cast<const optimizers::mlp*>(model.get()) != nullptr;
  if (work.device != strategy::device::cpu) {
    require_device_support(*known.learned);
    sizes.device_step = static_cast<double>(optimizers::modules().working_bytes(
        *known.learned, std::clamp<std::size_t>(most, 1, std::max<std::size_t>(work.batch, 1)),
        work.micro_batches));
  }
  return sizes;
}

void require_device_support(const optimizers::model& learned) {
  const auto& unsupported_part = optimizers::modules().unsupported_part;
  if (!unsupported_part) throw invalid_swarm("strategy.device", unsupported_part.why_missing());
  if (const auto part = unsupported_part(learned)) {
    throw invalid_swarm("strategy.device",
                        "a device cannot compute " + *part + "\nhint: use strategy.device: cpu");
  }
}

workload workload_of_clients(std::size_t parameters) {
  return {.parameters = parameters, .trained = parameters, .shared = parameters};
}

}  // namespace starling::actors
