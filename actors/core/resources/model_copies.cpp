#include "actors/core/resources/model_copies.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <variant>

#include "actors/core/aggregator/downlink_choice.hpp"
#include "actors/core/resources/training_memory.hpp"
#include "actors/exchange/ranges/range_layout.hpp"
#include "actors/exchange/ranges/range_source.hpp"
#include "actors/exchange/shards/exchange_choice.hpp"
#include "aggregation/catalogue/rules.hpp"

// The counts follow who holds a tensor. What depends on timing, such as how far the monitor lags
// behind the nodes, is measured: tests/benchmarks/memory/sweep.py compares them with real runs.

namespace starling::actors {

namespace {

/// The expected number of different models that sampled leaves hold: each keeps that of the last
/// round in which it was drawn.
double models_held_by_sampled(const swarm_options& options, double leaves) {
  constexpr std::uint64_t rounds_max = 100'000;
  const double sample = options.rounds.sample;
  double models = 0;
  double last_drawn_then = sample;
  for (std::uint64_t age = 0; age < std::min(options.rounds.max, rounds_max); ++age) {
    models += 1 - std::pow(1 - last_drawn_then, leaves);
    last_drawn_then *= 1 - sample;
  }
  return models;
}

bool is_streamed(const swarm_options& options) {
  return options.exchange.fragments > 1 || options.exchange.overlap;
}

double fragment_share(const swarm_options& options) {
  return 1 / static_cast<double>(std::max<std::size_t>(1, options.exchange.fragments));
}

/// The monitor keeps the last evaluated model, which is an old one unless each round is evaluated.
double evaluated_models(const swarm_options& options) {
  const auto every = options.evaluation.every;
  return every > 1 && every < options.rounds.max ? 1 : 0;
}

/// Reports that the monitor has not yet read hold the models of earlier rounds.
double models_in_reports(const swarm_options& options, const process_load& load) {
  if (load.nodes <= 1) return evaluated_models(options);
  const bool only_last_round = options.evaluation.every != 1 && evaluated_models(options) == 0;
  if (only_last_round) return 2;
  return load.threads > 1 ? 3 + load.nodes / 4 : 3;
}

/// Residuals for error feedback, and the temporaries of packing.
double copies_for_compression(const plan& run, const process_load& load, std::size_t elements) {
  double copies = 0;
  if (run.options.exchange.compression != "none") copies += load.trainers + 1.5 * load.busy;
  if (const auto down = choose_downlink(run.options, elements); down && *down) {
    copies += load.trainers + (load.root ? 4 : 0);  // each leaf rebuilds a model of its own
  }
  return copies;
}

/// What rules carry from one round to the next.
double copies_in_rules(const plan& run, const process_load& load) {
  const double aggregating = load.tree ? load.aggregators : load.nodes;
  switch (aggregation::traits_of(run.options.aggregation.rule).keeps) {
    case aggregation::kept_models::none:
      return 0;
    case aggregation::kept_models::one:
      return aggregating;
    case aggregation::kept_models::one_per_sender:
      break;
  }
  if (!load.tree) return load.links + load.nodes;
  return aggregating * static_cast<double>(run.graph->members() - 1) /
         static_cast<double>(run.graph->aggregators());
}

model_copies copies_in_tree(const plan& run, const process_load& load) {
  const auto& options = run.options;
  constexpr double leaves_that_let_go_min = 1'000;
  const double drawn = std::ceil(load.nodes * options.rounds.sample);
  const bool leaves_let_go = options.rounds.sample < 1 && load.nodes >= leaves_that_let_go_min;
  const double holders = leaves_let_go ? drawn : load.trainers;
  model_copies copies;
  // The initial model, the root's and the next one; each leaf's update; each inner aggregate.
  copies.models = 2 + holders + load.aggregators;
  if (options.rounds.mode == round_mode::asynchronous) {
    copies.models += load.trainers;
  } else if (options.rounds.sample < 1 && !leaves_let_go) {
    copies.models += models_held_by_sampled(options, load.nodes) - 1;
  }
  if (is_streamed(options)) copies.models += 2 * load.trainers;
  if (load.root) copies.models += evaluated_models(options);
  // Away from its parent, a leaf has the adopted model, and its last update is still being sent.
  if (!load.root && load.nodes > 0) copies.models += 2.5;
  const double steps = options.server.every_level ? load.aggregators : (load.root ? 1 : 0);
  copies.server_state = steps * server_moments(options);
  if (copies.server_state > 0) copies.models += 1;
  copies.saved = (run.leaves_take_turns() ? 0 : load.nodes) + (load.root ? 1 : 0);
  return copies;
}

model_copies copies_among_peers(const plan& run, const process_load& load) {
  const auto& options = run.options;
  const bool mesh = run.graph->kind() == "mesh";
  const bool asynchronous = options.rounds.mode == round_mode::asynchronous;
  const double moments = server_moments(options);
  const double combining = std::min(load.threads, load.nodes);
  model_copies copies;
  // The initial model; each node's own; its last two updates; the next model of a busy node.
  copies.models = 1 + load.nodes + 2 * load.trainers * fragment_share(options) + combining;
  if (options.nodes == 1 && moments == 0 && !is_streamed(options))
    copies.models = 3;  // its update becomes its model
  copies.models += models_in_reports(options, load);
  if (is_streamed(options)) copies.models += 2 * load.nodes;
  if (run.votes()) copies.models += load.nodes;
  // Some are a round ahead.
  if (!mesh || asynchronous) copies.models += (asynchronous ? 0.4 : 0.2) * load.nodes;
  copies.server_state = load.nodes * moments;
  if (moments > 0 && mesh && !asynchronous && load.nodes > 1) {
    // One step serves all nodes: they share its model, and its moments before and after.
    copies.models -= load.nodes + 1;
    copies.server_state = 2 * moments;
  } else if (moments > 0) {
    copies.models += combining;
  }
  copies.saved = load.nodes;
  return copies;
}

/// Owners receive their shards of all updates, and keep the moments of those alone.
model_copies copies_with_shards(const plan& run, const process_load& load,
                                const exchange_choice& choice) {
  const auto& options = run.options;
  const double owned = static_cast<double>(choice.owners) / static_cast<double>(choice.shards);
  const double owners = load.on_host ? 1 : load.nodes;
  model_copies copies;
  // The initial model; each node's own, its update, and the result that it assembles.
  copies.models = 1 + load.nodes + (load.trainers + load.nodes) * fragment_share(options);
  // Within a process, shards are views of the updates.
  if (load.on_host) {
    copies.models += (load.remote_inputs * owned + load.busy) * fragment_share(options);
  }
  copies.models += models_in_reports(options, load);
  if (is_streamed(options)) copies.models += 2 * load.nodes;
  copies.server_state = owners * owned * server_moments(options);
  copies.saved = load.nodes;
  return copies;
}

/// Whole updates of other hosts, of which some are a round ahead.
double copies_from_hosts(const swarm_options& options, const process_load& load) {
  if (load.remote_inputs == 0) return 0;
  const auto& compression = options.hosts.compression;
  const double ahead = load.tree ? 0 : 0.15 * std::max(0.0, load.remote_inputs - 2);
  double copies = load.remote_inputs + ahead;
  if (compression != "none" && compression != "auto") copies += 1 + load.remote_inputs;
  if (compression.find("delta") != std::string::npos) copies += 2 * load.remote_inputs;
  return copies * fragment_share(options);
}

bool root_fetches_ranges(const plan& run, std::size_t elements) {
  return combines_by_ranges(run, messages::round_number{1}) &&
         range_layout{elements}.count() > ranges_sent_whole_max;
}

}  // namespace

model_copies model_copies_of(const plan& run, const process_load& load, std::size_t elements) {
  const auto& options = run.options;
  const bool may_shard = load.on_host || options.exchange.shards == shard_mode::on;
  const auto choice = may_shard && !load.tree ? choose_exchange(run, elements) : exchange_choice{};
  model_copies copies;
  if (choice.shards > 0) {
    copies = copies_with_shards(run, load, choice);
  } else {
    copies = load.tree ? copies_in_tree(run, load) : copies_among_peers(run, load);
    if (!load.root || !root_fetches_ranges(run, elements)) {
      copies.models += copies_from_hosts(options, load);
    }
  }
  copies.models += copies_for_compression(run, load, elements) + copies_in_rules(run, load);
  copies.certain_per_trainer = options.exchange.compression == "none" ? 1 : 0;
  return copies;
}

}  // namespace starling::actors
