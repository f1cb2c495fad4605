#include "actors/core/swarm/growth.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/compatibility/rule_limits.hpp"
#include "actors/core/external/external_members_driver.hpp"
#include "actors/core/resources/memory_needs.hpp"
#include "actors/core/swarm/monitor/progress.hpp"
#include "actors/core/swarm/prepare.hpp"

namespace starling::actors {

namespace {

/// New peers get the memory of an old one, so that a mesh still computes one model.
std::vector<std::vector<std::byte>> inherited_memories(const plan& ended, const handover& to) {
  const auto& legacies = to.legacies;
  const auto first =
      std::ranges::find_if(legacies, [](const auto& one) { return !one.memory.empty(); });
  if (first == legacies.end()) return {};
  std::vector<std::vector<std::byte>> memories(to.next.run.graph->members());
  if (ended.graph->aggregators() > 0) {
    memories.back() = legacies.back().memory;
    return memories;
  }
  for (std::size_t i = 0; i < memories.size(); ++i) {
    memories[i] =
        i < legacies.size() && !legacies[i].memory.empty() ? legacies[i].memory : first->memory;
  }
  return memories;
}

}  // namespace

std::string growth_obstacle(const prepared& ready, const plug_ins& own) {
  const auto& run = ready.run;
  const auto& o = run.options;
  if (run.search) return "a shared search has a fixed set of workers";
  if (run.split) return "a split model has a fixed set of stages";
  if (run.program) return "a federated program has a fixed set of sites";
  if (!o.hosts.list.empty())
    return "hosts.list fixes the nodes of each host\nhint: invite a guest with `starling invite`";
  if (!o.radio.agents.empty()) return "a swarm with radio.agents cannot grow";
  if (run.privacy) return "the privacy noise was calibrated for the present nodes and their rows";
  if (run.personal || (run.external && run.external->shared_part()))
    return "personal models belong to the present division of the examples";
  if (!ready.data.members.empty())
    return "each node has its own table, and there is none for a new node";
  if (own.graph) return "a custom topology has a fixed number of nodes";
  const bool remembers = o.aggregation.keeps_reputations() ||
                         any_rule({run, own, {}}, &aggregation::rule::carries_state);
  if (remembers && std::holds_alternative<starling::topology::hierarchical>(o.topology))
    return "a hierarchy would regroup its nodes, and its defence would forget their history\nhint: "
           "use a star or a mesh";
  return {};
}

std::shared_ptr<handover> prepare_growth(swarm_options options, plug_ins own) {
  require_memory_for_nodes(options);
  own.resumed.reset();
  // With checkpoints, `prepare` would make a second strategy for a node that is at work.
  auto saving = std::exchange(options.checkpoint, {});
  auto to = std::make_shared<handover>();
  to->next = prepare(std::move(options), std::move(own));
  to->next.run.options.checkpoint = std::move(saving);
  to->keeps_states = !to->next.data.train;
  require_memory_for_round(to->next.run);
  return to;
}

void take_over(const plan& ended, handover& to) {
  auto& run = to.next.run;
  checkpoint from{{ended.last_round()},
                  std::vector<std::vector<std::byte>>(run.graph->members()),
                  inherited_memories(ended, to)};
  for (std::size_t i = 0; i < ended.graph->nodes(); ++i)
    from.states[i] = std::move(to.legacies[i].state);
  from.fallback_model = to.history->model();
  if (run.has_variate) {  // it starts at zero again, as those of the nodes do
    from.fallback_model = run.initial;
    std::ranges::copy(to.history->model().values(), from.fallback_model.mutate().begin());
  }
  run.resumed = std::make_shared<const checkpoint>(std::move(from));
  run.live.earlier = std::move(to.history);
  run.options.population = run.live.population->now();
  const auto lasting = [](auto& one) {
    return std::tie(one.counters, one.agreement, one.checkpoint_notes, one.metrics, one.on_decision,
                    one.on_round_model);
  };
  lasting(run) = lasting(ended);
  if (!ended.trace) return;
  run.trace = std::make_unique<messages::content_hash>();
  const auto so_far = ended.trace->hex();
  run.trace->add(std::as_bytes(std::span(so_far)));
}

}  // namespace starling::actors
