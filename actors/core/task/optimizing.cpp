#include "actors/core/task/optimizing.hpp"

#include "actors/core/compatibility/table.hpp"
#include "actors/core/plan/registry.hpp"

namespace starling::actors {

using messages::node_id;
using messages::round_number;

bool optimises(const swarm_options& o, const plug_ins& own) {
  return own.objective || !std::holds_alternative<objective::none>(o.objective);
}

void choose_best(swarm_options& o, const plug_ins& own) {
  const bool particles = own.population || strategy::as<strategy::swarm>(o.strategy);
  auto& rule = o.aggregation.rule;
  if (particles && std::holds_alternative<rule::automatic>(rule)) {
    throw invalid_swarm("aggregation.byzantine",
                        "particles need no Byzantine bound, because they check each other's points "
                        "(aggregation.verify); remove the key");
  }
  if (particles && std::holds_alternative<rule::mean>(rule)) rule = rule::best{};
}

/// Only what a strategy can write down can be gone on with, or move.
void check_state(const plan& run) {
  const auto& o = run.options;
  const char* const key = run.resumed                  ? "--resume"
                          : o.checkpoint.every > 0     ? "checkpoint.every"
                          : o.checkpoint.enabled()     ? "checkpoint.automatic"
                          : !o.population.move.empty() ? "population.move"
                                                       : nullptr;
  if (key == nullptr) return;
  optimizers::state s;
  // An external member always can; it is not started for a node that may live on another host.
  if (!run.external && !run.strategies(node_id{0})->exchange(s)) {
    throw invalid_swarm(key, "this strategy cannot save its state, unlike the built-in ones");
  }
  const auto rule = run.live.rules->at(round_number{1})->make();
  if (!rule->memory()) {
    throw invalid_swarm(key, "the rule cannot save its state, unlike the built-in ones");
  }
}

void check_adaptive(const plan& run) {
  if (!run.adaptive()) return;
  const plug_ins none;
  const run_context context;
  for (const auto& row : rejected_combinations()) {
    if (!row.setting.text.starts_with("topology.adaptive")) continue;
    const auto found = find_conflicts({&row, 1}, {run, none, context});
    if (!found.empty()) throw incompatible_settings(found.front());
  }
}

void add_searchers(prepared& out, const plug_ins& own) {
  modules().add_searchers(out, own);
}

}  // namespace starling::actors
