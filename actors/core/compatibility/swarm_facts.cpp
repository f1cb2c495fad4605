#include "actors/core/compatibility/swarm_facts.hpp"

#include <algorithm>

#include "optimizers/core/gradient/update_rule.hpp"

namespace starling::actors {

swarm_facts::swarm_facts(const plan& described, const plug_ins& plugged, const run_context& known)
    : run(described),
      options(described.options),
      own(plugged),
      context(known),
      tree(run.graph->aggregators() > 0),
      asynchronous(options.rounds.mode == round_mode::asynchronous),
      reinforcement(strategy::as<strategy::reinforcement>(options.strategy).has_value()),
      searches(!own.strategies &&
               (own.objective || !std::holds_alternative<objective::none>(options.objective))),
      particles(searches && (own.population || !optimizers::local_optimizer(options.strategy))),
      learns(!own.strategies && !searches && !reinforcement),
      external(own.external_clients || strategy_is<strategy::process>()),
      gradients(searches ? !particles : learns && !own.learner) {
  if (const auto how = optimizers::local_optimizer(options.strategy)) {
    work = optimizers::work_of(*how);
  }
  if (const auto* program = std::get_if<strategy::process>(&options.strategy))
    work.personal = program->personal;
  if (const auto* adam = std::get_if<strategy::adam>(&options.strategy)) sharded = adam->sharded;
  if (const auto* adamw = std::get_if<strategy::adamw>(&options.strategy)) sharded = adamw->sharded;
}

bool swarm_facts::uses_step(before step) const {
  const auto has_step = [step](const auto& rule) {
    return std::ranges::find(rule.before, step) != rule.before.end();
  };
  return has_step(options.aggregation) ||
         std::ranges::any_of(options.aggregation.changes, has_step);
}

bool swarm_facts::runs_adversary() const {
  if (options.adversaries.count == 0) return false;
  if (options.hosts.list.empty()) return true;
  if (!run_known()) return false;
  if (context.host.empty()) return true;
  std::size_t end = 0;
  for (const auto& host : options.hosts.list) {
    end += host.nodes;
    if (host.name != context.host) continue;
    for (auto i = end - host.nodes; i < end; ++i) {
      if (run.lies({static_cast<std::uint32_t>(i)})) return true;
    }
  }
  return false;
}

bool swarm_facts::nodes_evaluate_for_root() const {
  if (!tree || !own.strategies || own.evaluate) return false;
  // A strategy in C++ may do anything when it adopts, so it only sees models that it gets anyway.
  const bool all_adopt_all = !asynchronous && options.rounds.sample >= 1 &&
                             options.rounds.quorum >= 1 && options.hosts.list.empty();
  return external || all_adopt_all;
}

}  // namespace starling::actors
