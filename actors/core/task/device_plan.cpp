#include "actors/core/task/device_plan.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/core/device/device_queue_driver.hpp"
#include "actors/core/resources/workload.hpp"
#include "optimizers/core/models/partial_model.hpp"
#include "optimizers/registry.hpp"

namespace starling::actors {

namespace {

constexpr auto device_key = "strategy.device";

strategy::local_work local_work_in(const swarm_options& options) {
  const auto how = optimizers::local_optimizer(options.strategy);
  return how ? optimizers::work_of(*how) : strategy::local_work{};
}

std::size_t evaluated_examples(const optimizers::dataset* test, const swarm_options& options) {
  if (test == nullptr) return 0;
  const auto most = options.evaluation.samples;
  return most == 0 ? test->size() : std::min<std::size_t>(most, test->size());
}

void require_doubles_for_rules(const plan& run, const optimizers::compute_device& device) {
  if (device.has_doubles()) return;
  const auto reject = [&device](const std::string& needing) {
    throw invalid_swarm(device_key, device.name() + " has no doubles, which " + needing +
                                        " needs\nhint: use mean, median or trimmed_mean alone");
  };
  if (run.options.aggregation.detect != detector::none) reject("aggregation.detect");
  for (const auto first : run.live.rules->starts()) {
    const auto rule = run.live.rules->at(first);
    if (rule->make()->traits().needs_doubles) reject("the rule " + rule->name);
  }
}

}  // namespace

bool wants_device(const swarm_options& options) {
  return local_work_in(options).device != strategy::device::cpu;
}

std::shared_ptr<optimizers::compute_device> device_for(const swarm_options& options,
                                                       const plug_ins& own) try {
  if (!wants_device(options)) return nullptr;
  return own.device ? own.device : optimizers::modules().open_device(local_work_in(options));
} catch (const std::runtime_error& why) {
  throw invalid_swarm(device_key, why.what());
}

void plan_device(prepared& out, const plug_ins& own, const optimizers::data_split& data) try {
  auto& run = out.run;
  const auto& learned = out.learned;
  auto device = device_for(run.options, own);
  if (!device) return;
  require_device_support(*learned);
  require_doubles_for_rules(run, *device);
  auto loaded = device->load(learned, local_work_in(run.options).micro_batches);
  const auto judged = data.validation ? data.validation : data.test;
  // A host without nodes may have only held-out examples, or none; then it computes no model.
  const auto tried = data.train->size() > 0 ? data.train : judged;
  if (tried && tried->size() > 0) {
    if (const auto how = device->difference_from_processor(*loaded, *learned, run.initial, tried)) {
      throw invalid_swarm(device_key, device->name() + " and the processor disagree: " + *how +
                                          "\nhint: update the driver, or use strategy.device: cpu");
    }
  }
  out.data.remarks.push_back("the nodes train on " + device->name());
  run.device = std::make_shared<device_queue>(
      std::make_shared<locked_model>(std::move(device), std::move(loaded)),
      device_queue::held_out{judged, evaluated_examples(judged.get(), run.options)},
      run.options.nodes);
} catch (const std::runtime_error& why) {
  throw invalid_swarm(device_key, why.what());
}

optimizers::evaluator evaluator_for(const prepared& out, const optimizers::model& trained,
                                    const std::shared_ptr<const optimizers::dataset>& test) {
  const auto examples = evaluated_examples(test.get(), out.run.options);
  if (!out.run.device || examples == 0)
    return optimizers::test_evaluator(out.learned, test, out.run.options.evaluation.samples);
  const auto shared = out.learned.get() == &trained
                          ? nullptr
                          : std::static_pointer_cast<const optimizers::partial_model>(out.learned);
  return [device = out.run.device, shared, test, examples](const messages::tensor& parameters) {
    const auto whole = shared ? shared->whole_of(parameters) : parameters;
    return device->model().evaluate({{whole, test, examples}}).at(0);
  };
}

}  // namespace starling::actors
