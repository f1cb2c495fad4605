#include "actors/core/control/run_control.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/plan/handover.hpp"
#include "actors/core/plan/plan.hpp"

namespace starling {

using messages::failure;
using messages::node_id;
using messages::round_number;

namespace {

failure<std::string> refused(std::string why) {
  return {std::move(why)};
}

/// Whether something is planned for `node` in `round` or later: what it is then would change.
bool planned(const population_options& events, node_id node, round_number round) {
  const auto concerns = [&](const auto& e) { return e.node == node && e.round >= round; };
  return std::ranges::any_of(events.spawn, concerns) ||
         std::ranges::any_of(events.retire, concerns) ||
         std::ranges::any_of(events.move, [&](const auto& m) {
           return (m.from == node || m.to == node) && m.round >= round;
         });
}

std::string named(node_id node) {
  return "node " + std::to_string(node.value);
}

/// Why `node` cannot begin (or end, unless `idle`) in `round`; empty: it can.
std::string unfit(const population_options& events, std::size_t nodes, node_id node,
                  round_number round, bool idle) {
  if (node.value >= nodes) return "the node number must be from 0 to " + std::to_string(nodes - 1);
  if (planned(events, node, round)) {
    return named(node) + " already starts, stops or moves in round " + std::to_string(round.value) +
           " or later";
  }
  if (actors::has_particle(events, node, round) == idle) {
    return named(node) + (idle ? " has a particle" : " is idle");
  }
  return {};
}

bool adds_owners_without_moments(const actors::live_plan& run, const actors::rule_in_force& next) {
  return run.terms.owners_keep_moments && next.make()->works_by_coordinate() &&
         std::ranges::all_of(run.rules->starts(), [&](auto start) {
           return run.rules->at(start)->byzantine(run.nodes) < next.byzantine(run.nodes);
         });
}

/// Returns why the events cannot replace those of the run, or nothing.
std::string replace_population(const actors::live_plan& run, population_options events,
                               round_number from) {
  auto why = run.check ? run.check(events, run.rules, from) : std::string();
  if (why.empty()) run.population->replace(std::move(events));
  return why;
}

}  // namespace

template <class Change>
run_control::changed run_control::between_rounds(std::uint64_t from, Change change) {
  while (const auto running = running_.load()) {
    auto answer = running->gate->between_rounds([&](round_number first) -> std::optional<changed> {
      if (running_.load() != running) return std::nullopt;  // the swarm has grown meanwhile
      const round_number round{std::max(from, first.value)};
      if (round.value > running->rounds_max)
        return refused("rounds.max leaves no round for the change");
      auto why = change(*running, round);
      if (!why.empty()) return refused(std::move(why));
      return changed(round.value);
    });
    if (answer) return *std::move(answer);
  }
  return refused("no run is under way");
}

run_control::changed run_control::change(const aggregation_options& options, std::uint64_t from) {
  return between_rounds(from, [&](const actors::live_plan& run, round_number round) {
    if (const auto& key = run.terms.fixed_by; !key.empty()) {
      return key + " allows no other rule in this run";
    }
    auto next = actors::in_force(options);
    if (!next) return next.error();
    if (auto unfit = actors::refuse_rule(*next, run.terms, "")) return std::move(unfit->why);
    if (run.check) {
      auto why =
          run.check(run.population->now(), std::make_shared<actors::rule_schedule>(*next), round);
      if (!why.empty()) return why;
    }
    if (adds_owners_without_moments(run, *next))
      return std::string(
          "a larger f would give each shard owners that lack the server optimizer's state\nhint: "
          "plan the change in aggregation.changes, or set exchange.shards: off");
    rule_changed_ = true;
    next->requested = std::make_shared<const aggregation_options>(options);
    next->from = round;
    run.rules->change(*std::move(next));
    return std::string();
  });
}

run_control::changed run_control::spawn(node_id node, std::uint64_t from) {
  return between_rounds(from, [&](const actors::live_plan& run, round_number round) {
    auto events = run.population->now();
    auto why = unfit(events, run.nodes, node, round, true);
    if (!why.empty()) return why;
    events.spawn.push_back({node, round});
    run.population->replace(std::move(events));
    return why;
  });
}

run_control::changed run_control::retire(node_id node, std::uint64_t from) {
  return between_rounds(from, [&](const actors::live_plan& run, round_number round) {
    auto events = run.population->now();
    auto why = unfit(events, run.nodes, node, round, false);
    if (!why.empty()) return why;
    events.retire.push_back({node, round});
    return replace_population(run, std::move(events), round);
  });
}

run_control::changed run_control::move(node_id node, node_id to, std::uint64_t from) {
  return between_rounds(from, [&](const actors::live_plan& run, round_number round) {
    if (!run.movable)
      return std::string(
          "a move needs a swarm optimizer that saves its state, and synchronous rounds");
    auto events = run.population->now();
    auto why = unfit(events, run.nodes, node, round, false);
    if (why.empty()) why = unfit(events, run.nodes, to, round, true);
    if (!why.empty()) return why;
    events.move.push_back({node, to, round});
    return replace_population(run, std::move(events), round);
  });
}

run_control::changed run_control::hand_over(const std::shared_ptr<actors::handover>& to) {
  auto last =
      between_rounds(0, [&](const actors::live_plan& run, round_number round) -> std::string {
        if (round.value == run.rounds_max) return "rounds.max leaves no round for the change";
        auto& next = to->next.run.live;
        if (rule_changed_) next.rules = run.rules;
        for (const auto start : next.rules->starts()) {
          const auto rule = next.rules->at(std::max(start, round));
          if (auto unfit = actors::refuse_rule(*rule, next.terms, "")) return unfit->why;
        }
        auto why = replace_population(next, run.population->now(), {round.value + 1});
        if (!why.empty()) return why;
        next.gate->begun(round);
        run.gate->end_after(round, to);
        running_ = std::make_shared<const actors::live_plan>(next);
        return {};
      });
  return last ? changed(*last + 1) : last;
}

void run_control::attach(const actors::live_plan& running) {
  rule_changed_ = running.rules && std::ranges::any_of(running.rules->starts(), [&](auto start) {
                    return running.rules->at(start)->requested != nullptr;
                  });
  running_ = std::make_shared<const actors::live_plan>(running);
}

}  // namespace starling
