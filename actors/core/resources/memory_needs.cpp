#include "actors/core/resources/memory_needs.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>

#include "actors/core/plan/plug_ins.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling::actors {

namespace {

void require_memory(std::uint64_t bytes, const char* key, const std::string& what) {
  if (const auto shortage = optimizers::check_memory(bytes)) {
    throw invalid_swarm(key, what + " needs at least " + shortage->needed_text() + ", with " +
                                 shortage->available_text());
  }
}

/// Which host this process is may not be known yet, so the smallest stands for it.
std::size_t fewest_nodes_here(const swarm_options& options) {
  auto fewest = options.nodes;
  for (const auto& host : options.hosts.list) fewest = std::min(fewest, host.nodes);
  return fewest;
}

std::size_t particles_per_node(const swarm_options& options) {
  return std::visit(
      [](const auto& how) -> std::size_t {
        if constexpr (requires { how.work.particles; }) return how.work.particles;
        return 1;
      },
      options.strategy);
}

/// The update, and Adam's two moments where each node has its own.
std::size_t numbers_per_parameter(const swarm_options& options) {
  return std::visit(
      [](const auto& how) -> std::size_t {
        if constexpr (requires { how.sharded; }) return how.sharded ? 1 : 3;
        return 1;
      },
      options.strategy);
}

}  // namespace

void require_memory_for_nodes(const swarm_options& options) {
  constexpr std::uint64_t node_bytes_min = 1500;  // 2.1 KB are measured: docs/benchmarks
  const auto nodes = fewest_nodes_here(options);
  require_memory(optimizers::saturating_product({nodes, node_bytes_min}), "swarm.nodes",
                 "a swarm of " + std::to_string(nodes) + " nodes");
}

void require_memory_for_model(const swarm_options& options, std::size_t parameters) {
  require_memory(optimizers::saturating_product({parameters, sizeof(float), 2}),
                 std::holds_alternative<model::mlp>(options.model) ? "model.layers" : "model",
                 "a model of " + std::to_string(parameters) + " parameters");
}

void require_memory_for_learners(const swarm_options& options, std::uint64_t bytes_each) {
  const auto nodes = fewest_nodes_here(options);
  require_memory(optimizers::saturating_product({nodes, bytes_each}), "strategy",
                 "training on " + std::to_string(nodes) +
                     " nodes (see its hidden_layers, batch, local_steps and replay_size)");
}

void require_memory_for_population(const swarm_options& options, std::size_t dimension) {
  const bool has_covariance = std::holds_alternative<strategy::cma_es>(options.strategy);
  const auto points = particles_per_node(options) + (has_covariance ? 2 * dimension : 0);
  require_memory(optimizers::saturating_product({points, dimension, sizeof(double)}),
                 has_covariance ? "strategy.kind" : "strategy.particles",
                 "a population in " + std::to_string(dimension) + " dimensions");
}

void require_memory_for_round(const plan& run) {
  if (run.codec || run.device) return;  // updates are kept packed, or elsewhere
  const auto& options = run.options;
  const auto here = static_cast<double>(run.home ? run.nodes_here() : fewest_nodes_here(options));
  const auto working = static_cast<std::size_t>(here * options.rounds.sample);
  const auto nodes = "a round of " + std::to_string(working) + " nodes with ";
  const auto dimension = std::to_string(run.dimension);
  if (!run.best_wins()) {
    const auto bytes_each = numbers_per_parameter(options) * sizeof(float);
    require_memory(optimizers::saturating_product({working, run.dimension, bytes_each}),
                   "swarm.nodes", nodes + dimension + " parameters each");
    return;
  }
  if (std::holds_alternative<strategy::cma_es>(options.strategy)) {
    require_memory(
        optimizers::saturating_product({working, run.dimension, run.dimension, 2, sizeof(double)}),
        "strategy.kind", nodes + "covariance matrices of " + dimension + " dimensions");
  }
  const auto points = std::max<std::size_t>(1, particles_per_node(options));
  require_memory(optimizers::saturating_product({working, points, run.dimension, sizeof(double)}),
                 points > 1 ? "strategy.particles" : "swarm.nodes",
                 nodes + std::to_string(points) + " points of " + dimension + " dimensions each");
}

}  // namespace starling::actors
