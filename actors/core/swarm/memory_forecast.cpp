#include "actors/core/swarm/memory_forecast.hpp"

#include <memory>
#include <utility>
#include <variant>

#include "actors/core/compatibility/unusual_values.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/resources/memory_check.hpp"
#include "actors/core/resources/training_memory.hpp"
#include "actors/core/swarm/prepare.hpp"
#include "actors/core/task/learning.hpp"
#include "actors/core/task/optimizing.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"

namespace starling::actors {

namespace {

/// One example of the shape that the options name, or of MNIST's where only the files can tell.
optimizers::data_split placeholder_data(const swarm_options& options) {
  auto example = std::make_shared<optimizers::dataset>();
  example->shape = {28, 28};
  example->classes = 10;
  const auto* layers = std::get_if<model::mlp>(&options.model);
  if (const auto* text = std::get_if<dataset::text>(&options.data)) {
    example->shape = {1, text->length, 1};
    example->classes = text->vocabulary;
  } else if (const auto* sentences = std::get_if<dataset::sentences>(&options.data)) {
    example->shape = {sentences->length};
  } else if (const auto* pictures = std::get_if<dataset::pictures>(&options.data)) {
    example->shape = {pictures->side, pictures->side, pictures->colour ? 3U : 1U};
  } else if (layers != nullptr && !layers->layers.empty() && layers->layers.front() > 0) {
    example->shape = {layers->layers.front()};
  }
  if (layers != nullptr && !layers->layers.empty() && layers->layers.back() > 0) {
    example->classes = layers->layers.back();
  }
  if (std::holds_alternative<model::linear>(options.model)) example->classes = 0;
  example->features = 1;
  for (const std::size_t extent : example->shape) example->features *= extent;
  example->inputs.resize(example->features);
  example->targets.resize(1);
  return {example, example};
}

std::size_t mean_share(const prepared& known) {
  const auto& options = known.run.options;
  if (const auto* drawn = std::get_if<partition::resampled>(&options.partition)) {
    return drawn->examples;
  }
  return (known.data.train->size() + options.nodes - 1) / options.nodes;
}

/// A host with data of its own loads only those.
double share_of_data(const optimizers::data_split& data, const std::string& host) {
  std::size_t all = 0;
  std::size_t own = 0;
  for (const auto& member : data.members) {
    all += member.train + member.test;
    if (member.name == host) own += member.train + member.test;
  }
  return own == 0 ? 1 : static_cast<double>(own) / static_cast<double>(all);
}

std::string unknown_memory(const prepared& known, const forecast_options& how) {
  if (how.client_parameters > 0) return "the members' own models, optimizers and data";
  const bool torch = std::holds_alternative<model::torchscript>(known.run.options.model);
  if (!how.data_elsewhere) return torch ? "LibTorch and its activations" : "";
  return std::string("the data, whose files cannot be read here") +
         (torch ? ", and LibTorch and its activations" : "");
}

workload find_workload(prepared& known, const plug_ins& own, const forecast_options& how) {
  const auto& options = known.run.options;
  if (how.client_parameters > 0) return workload_of_clients(how.client_parameters);
  if (own.strategies) {
    throw invalid_swarm("strategy.kind",
                        "the members bring their own model, so its number of parameters has to be "
                        "given for an estimate");
  }
  if (strategy::as<strategy::reinforcement>(options.strategy)) {
    return modules().policy_workload(known, own);
  }
  if (optimises(options, own)) {
    add_searchers(known, own);
    auto sizes = workload_of_clients(known.run.objective ? 0 : known.run.dimension);
    sizes.optimizer = gradient_strategy(options);
    return sizes;
  }
  known.data = how.data_elsewhere ? placeholder_data(options) : load_data(options, own);
  known.learned = model_for(options, own, known.data);
  if (!how.data_elsewhere) known.shares = {mean_share(known)};
  return workload_of(known, own);
}

}  // namespace

memory_forecast forecast_memory(const swarm_options& options, const plug_ins& own,
                                const forecast_options& how) {
  const run_context context;
  memory_forecast forecast;
  auto& run = forecast.known.run;
  run = plan_swarm(options, own, context);
  forecast.threads = how.threads;
  if (options.split.enabled()) {
    modules().forecast_split(forecast, own);
    return forecast;
  }
  if (options.has_shared_search()) {
    forecast.known = modules().prepare_shared_search(options, own);
    forecast.sizes = workload_of_clients(0);
    forecast.one_process = estimate_memory(run, forecast.sizes, {.threads = how.threads});
    forecast.one_process.data +=
        options.search.evaluations * optimizers::journal_entry_bytes(run.dimension);
    forecast.left_out = "what the objective itself needs";
    return forecast;
  }
  forecast.sizes = find_workload(forecast.known, own, how);
  forecast.one_process = estimate_memory(run, forecast.sizes, {.threads = how.threads});
  forecast.warnings = unusual_value_warnings({run, own, context});
  try {
    for (std::size_t host = 0; host < options.hosts.list.size(); ++host) {
      auto sizes = forecast.sizes;
      sizes.data_bytes *= share_of_data(forecast.known.data, options.hosts.list[host].name);
      if (run.reinforcement) {
        sizes.data_bytes *= static_cast<double>(options.hosts.list[host].nodes) /
                            static_cast<double>(options.nodes);
      }
      forecast.hosts.push_back(estimate_memory(run, sizes, {host, how.threads}));
    }
  } catch (const invalid_swarm& error) {  // such a file still runs in one process
    forecast.warnings.push_back(error.key() + ": " + error.what());
  }
  const bool may_shard = !options.hosts.list.empty() || options.exchange.shards == shard_mode::on;
  if (may_shard && run.graph->kind() == "mesh") {
    forecast.exchange = describe(choose_exchange(run, update_elements(options, forecast.sizes)));
  }
  forecast.left_out = unknown_memory(forecast.known, how);
  if (const auto problem = check_fit(options, forecast.one_process, optimizers::measure_memory());
      problem && options.hosts.list.empty()) {
    forecast.warnings.push_back("on this machine " + problem->text);
  }
  return forecast;
}

}  // namespace starling::actors
