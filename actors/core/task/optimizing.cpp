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
void check_state(plan& run, const plug_ins& own) {
  auto& o = run.options;
  const char* key = nullptr;
  if (!o.population.move.empty()) key = "population.move";
  if (o.checkpoint.enabled() && o.checkpoint.automatic.is_stated()) key = "checkpoint.automatic";
  if (o.checkpoint.every > 0) key = "checkpoint.every";
  if (run.resumed) key = "--resume";
  if (key == nullptr && !o.checkpoint.enabled()) return;
  const auto cannot_save = [&](const std::string& what) {
    const auto why = what + " cannot save its state, unlike the built-in ones";
    if (key != nullptr) throw invalid_swarm(key, why);
    o.checkpoint.automatic.value() = false;
  };
  // An external member always can; it is not started for a node that may live on another host.
  const bool is_in_doubt = key != nullptr || own.strategies || own.learner || own.population;
  if (optimizers::state s; is_in_doubt && !run.external && !run.strategies(node_id{0})->exchange(s))
    cannot_save("this strategy");
  const auto rule = run.live.rules->at(round_number{1})->make();
  if (!rule->memory()) cannot_save("the rule");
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
