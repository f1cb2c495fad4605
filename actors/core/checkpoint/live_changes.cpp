#include "actors/core/checkpoint/live_changes.hpp"

#include <sstream>

#include "actors/core/checkpoint/resume.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

swarm_options with_nodes(swarm_options options, std::size_t nodes) {
  auto& adversaries = options.adversaries;
  if (nodes != options.nodes && adversaries.nodes.empty()) {
    for (auto i = options.nodes - adversaries.count; i < options.nodes; ++i)
      adversaries.nodes.push_back({static_cast<std::uint32_t>(i)});
  }
  options.nodes = nodes;
  return options;
}

void note_live_changes(const plan& run, checkpoint& into) {
  if (!run.live.population ||
      (!run.live.population->changed() && !into.notes.contains(live_changes_note)))
    return;
  const auto& events = run.live.population->now();
  auto text = std::to_string(run.options.nodes);
  const auto add = [&text](const char* kind, std::initializer_list<std::uint64_t> numbers) {
    text.append(1, '\n').append(kind);
    for (const auto number : numbers) text.append(1, ' ').append(std::to_string(number));
  };
  for (const auto& e : events.spawn) add("spawn", {e.round.value, e.node.value});
  for (const auto& e : events.retire) add("retire", {e.round.value, e.node.value});
  for (const auto& m : events.move) add("move", {m.round.value, m.from.value, m.to.value});
  into.notes[live_changes_note] = std::move(text);
}

swarm_options with_live_changes(swarm_options options, const checkpoint& from) {
  if (!from.notes.contains(live_changes_note) || from.notes.contains(changed_sites_note))
    return options;
  std::istringstream text(from.note(live_changes_note));
  std::size_t nodes = 0;
  bool valid = text >> nodes && nodes > 0 && nodes <= from.states.size();
  auto& events = options.population = {};
  for (std::string kind; valid && text >> kind;) {
    population_options::event event;
    text >> event.round.value >> event.node.value;
    if (kind == "move") {
      events.move.push_back({event.node, {}, event.round});
      text >> events.move.back().to.value;
    } else {
      (kind == "spawn" ? events.spawn : events.retire).push_back(event);
    }
    valid = text && (kind == "move" || kind == "spawn" || kind == "retire");
  }
  if (!valid) throw invalid_swarm("--resume", "the checkpoint's list of members is damaged");
  return with_nodes(std::move(options), nodes);
}

}  // namespace starling::actors
