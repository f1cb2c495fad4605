#include "actors/core/resources/memory_check.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

#include "optimizers/core/gradient/compute_device.hpp"
#include "optimizers/core/gradient/update_rule.hpp"
#include "optimizers/core/models/zoo.hpp"

namespace starling::actors {

namespace {

/// A part of the estimate that settings can reduce.
struct reducible_part {
  const char* name;
  std::uint64_t bytes;
  const char* key;
  std::string remedy;
};

std::string remedy_for_models(const swarm_options& options) {
  const bool tree = std::holds_alternative<starling::topology::star>(options.topology) ||
                    std::holds_alternative<starling::topology::hierarchical>(options.topology);
  if (options.nodes == 1 && std::holds_alternative<dataset::text>(options.data))
    return "split the model over several hosts (split.parts), or train a part of it "
           "(strategy.trainable)";
  if (options.nodes == 1) return "train a smaller model or a part of it (strategy.trainable)";
  return std::string("run fewer nodes in one process, ") + (tree ? "" : "use a star topology, ") +
         "or train a smaller model or a part of it (strategy.trainable)";
}

std::string remedy_for_activations(const swarm_options& options) {
  const bool can_recompute =
      optimizers::layers_of(options.model) && !optimizers::storage_of(options.model).recompute;
  return std::string("lower strategy.batch") +
         (std::holds_alternative<dataset::text>(options.data) ? " or data.length" : "") +
         (can_recompute ? ", set model.recompute" : "") +
         ", or raise strategy.micro_batches if it is below the batch";
}

/// The largest first, and only those of at least a tenth of the whole.
std::vector<reducible_part> large_parts(const swarm_options& options,
                                        const memory_estimate& needed) {
  std::vector<reducible_part> parts{
      {"models", needed.models, options.nodes > 1 ? "swarm.nodes" : "model",
       remedy_for_models(options)},
      {"optimizer state", needed.optimizer, "strategy.kind",
       "use an optimizer with less state, such as sgd without momentum"},
      {"gradients", needed.gradients, "model", "lower --threads"},
      {"activations", needed.activations, "strategy.batch", remedy_for_activations(options)},
      {"checkpoints", needed.checkpoints, "checkpoint.every",
       "set checkpoint.every to 0 and checkpoint.automatic to false"}};
  std::ranges::stable_sort(parts, std::greater<>(), &reducible_part::bytes);
  while (parts.size() > 1 && parts.back().bytes < needed.peak() / 10) parts.pop_back();
  return parts;
}

}  // namespace

std::optional<memory_problem> check_fit(const swarm_options& options, const memory_estimate& needed,
                                        const optimizers::available_memory& available) {
  const std::uint64_t expected = needed.peak() - needed.program - needed.data;
  if (expected <= available.bytes && needed.certain <= available.bytes) return std::nullopt;
  using optimizers::byte_size_text;
  const auto parts = large_parts(options, needed);
  memory_problem problem{needed.certain > available.bytes, parts.front().key, {}};
  const auto left = optimizers::memory_shortage{expected, available}.available_text();
  problem.text = problem.certain ? "the run needs at least " + byte_size_text(needed.certain) +
                                       " of memory, with " + left + ", and probably "
                                 : "the run may run out of memory: with " + left + ", it needs ";
  problem.text += "about " + byte_size_text(std::max(expected, needed.certain));
  for (const auto& part : parts) {
    problem.text += std::string("; ") + part.name + " " + byte_size_text(part.bytes) + ": ";
    problem.text += part.remedy;
  }
  if (std::holds_alternative<dataset::text>(options.data))
    problem.text += "; split.parts spreads a transformer over several hosts";
  return problem;
}

void memory_guard::require_fit(const plan& run, const workload& sizes, std::size_t threads) {
  sizes_ = sizes;
  available_ = optimizers::measure_memory();
  for (const auto& host : run.options.hosts.list) {
    if (host.name == host_ && host.memory > 0 && host.memory < available_.bytes)
      available_ = {host.memory, "its memory in hosts.list"};
  }
  const auto problem = check(run, threads);
  if (problem && problem->certain) throw invalid_swarm(problem->key, problem->text);
}

void memory_guard::require_fit_on(const optimizers::compute_device& device, const plan& run) const {
  const auto process = process_in(run, 1);
  if (!process || !sizes_) return;
  const auto needed = estimate_memory(run, *sizes_, *process).device_certain;
  if (needed <= device.memory_bytes()) return;
  throw invalid_swarm("strategy.device",
                      "the run needs at least " + optimizers::byte_size_text(needed) + " on " +
                          device.name() + ", which has " +
                          optimizers::byte_size_text(device.memory_bytes()) +
                          "\nhint: use fewer nodes, a smaller model or more strategy.micro_batches",
                      {run_cause::out_of_memory});
}

std::string memory_guard::warning(const plan& run, std::size_t threads) const {
  const auto problem = check(run, threads);
  return problem ? problem->text : std::string();
}

std::optional<process_choice> memory_guard::process_in(const plan& run, std::size_t threads) const {
  process_choice process{.threads = threads};
  if (!host_.empty()) {
    const auto& hosts = run.options.hosts.list;
    const auto found = std::ranges::find(hosts, host_, &host_options::name);
    if (found == hosts.end()) return std::nullopt;
    process.host = static_cast<std::size_t>(found - hosts.begin());
  }
  return process;
}

std::optional<memory_problem> memory_guard::check(const plan& run, std::size_t threads) const {
  const auto process = process_in(run, threads);
  if (!process) return std::nullopt;
  if (sizes_) return check_fit(run.options, estimate_memory(run, *sizes_, *process), available_);
  auto needed = estimate_memory(run, workload_of_clients(run.initial.size()), *process);
  needed.certain = 0;  // the initial parameters exist already
  return check_fit(run.options, needed, optimizers::measure_memory());
}

}  // namespace starling::actors
