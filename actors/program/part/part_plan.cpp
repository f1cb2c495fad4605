#include "actors/program/part/part_plan.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>

#include "actors/program/components/registry.hpp"
#include "actors/program/control/control_node.hpp"
#include "optimizers/programs/analysis/validation.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::programs {

namespace {

using plan_positions = std::set<std::size_t>;

/// A pure node that waits for more events than this begins a stage of its own.
constexpr std::size_t stage_events_max = 64;

/// One node of a block, before the pure ones are grouped.
struct plan_item {
  part_plan::step step{};
  plan_positions reads{};  ///< With what its bodies read from outside themselves.
  std::set<std::string> slots{};
  std::size_t group = 0;  ///< The position of an item that stands for its step.
  bool is_live = true;

  [[nodiscard]] bool is_pure() const { return step.kind == part_plan::action::stage; }
};

part_plan::action action_of_node(const node& each) {
  using action = part_plan::action;
  if (is_standard(each, "Loop")) return action::loop;
  if (is_standard(each, "If")) return action::branch;
  if (is_starling(each, "Transmit")) return action::transmit;
  if (is_starling(each, "Receive")) return action::receive;
  if (is_starling(each, "Output")) return action::output;
  if (role_of(each)) return action::call;
  if (control_node::of(each, 0)) return action::control;
  if (known_operators().find(each)->pure &&
      (optimizers::is_built_in(each) || find_registered_operator(each))) {
    return action::stage;
  }
  throw program_error(fault::unknown_operator, describe(each) + " has no implementation here");
}

/// By value: the item that computes it.
std::map<std::size_t, std::size_t> item_producers(const std::vector<plan_item>& items) {
  std::map<std::size_t, std::size_t> producers;
  for (std::size_t i = 0; i < items.size(); ++i) {
    for (const auto result : items[i].step.outputs) producers[result] = i;
  }
  return producers;
}

/// Pure nodes share a group if the same other nodes, their events, are nearest before them.
void group_by_events(std::vector<plan_item>& items) {
  const auto producers = item_producers(items);
  std::vector<plan_positions> events(items.size());
  std::map<plan_positions, std::size_t> groups;
  for (std::size_t i = 0; i < items.size(); ++i) {
    for (const auto read : items[i].reads) {
      const auto from = producers.find(read);
      if (from == producers.end() || events[i].size() > stage_events_max) continue;
      events[i].insert(events[from->second].begin(), events[from->second].end());
    }
    if (!items[i].is_pure() || events[i].size() > stage_events_max) events[i] = {i};
    items[i].group = items[i].is_pure() ? groups.try_emplace(events[i], i).first->second : i;
  }
}

/// Drops the pure nodes that nothing needs. Moves a node that one stage alone needs into it, where
/// its rows need not exist whole.
void join_private_nodes(std::vector<plan_item>& items, const std::vector<std::size_t>& results) {
  const auto producers = item_producers(items);
  std::vector<plan_positions> users(items.size());
  const auto use = [&](std::size_t read, std::size_t group) {
    if (const auto from = producers.find(read); from != producers.end()) {
      users[from->second].insert(group);
    }
  };
  for (const auto result : results) use(result, SIZE_MAX);
  for (auto i = items.size(); i-- > 0;) {
    auto& item = items[i];
    item.is_live = !item.is_pure() || !users[i].empty();
    if (!item.is_live) continue;
    if (item.is_pure() && users[i].size() == 1 && *users[i].begin() != SIZE_MAX) {
      item.group = *users[i].begin();
    }
    for (const auto read : item.reads) use(read, item.is_pure() ? item.group : SIZE_MAX);
  }
}

class part_planner {
 public:
  part_planner(std::size_t count_max, std::size_t stage_nodes_max)
      : count_max_(count_max), stage_nodes_max_(stage_nodes_max) {}

  void add_part(const derived_part& from) {
    types_ = &from.types;
    for_each_repeated(from.nodes,
                      [this](const node& each, double times) { times_[&each] = times; });
    plan_item whole;
    plan_.roots.push_back(add_block(from.nodes, {}, {}, whole));
  }
  part_plan finish() && { return std::move(plan_); }

 private:
  std::size_t define(const std::string& name, std::size_t block, const tensor* constant = nullptr) {
    const auto position = positions_[name] = plan_.entries.size();
    plan_.entries.push_back({name, &types_->at(name), constant, block});
    if (constant == nullptr) plan_.blocks[block].owned.push_back(position);
    return position;
  }

  [[nodiscard]] bool is_owned(std::size_t position, std::size_t block) const {
    return plan_.entries[position].block == block && plan_.entries[position].constant == nullptr;
  }

  /// `owner` gains the slots that the block uses, and the outer values that it reads.
  std::size_t add_block(const std::vector<node>& nodes, const std::vector<std::string>& inputs,
                        const std::vector<std::string>& outputs, plan_item& owner) {
    const auto block = plan_.blocks.size();
    plan_.blocks.emplace_back();
    for (const auto& name : inputs) {
      const auto position = define(name, block);
      plan_.blocks[block].inputs.push_back(position);
    }
    std::vector<plan_item> items;
    for (const auto& each : nodes) {
      if (is_standard(each, "Constant")) {
        define(each.outputs[0], block, &each.attributes.at("value").tensor);
      } else if (is_standard(each, "Identity") || is_starling(each, "Reveal")) {
        positions_[each.outputs[0]] = positions_.at(each.inputs[0]);
      } else {
        items.push_back(item_of(each, block));
      }
    }
    plan_positions reads;
    for (const auto& name : outputs) {
      const auto position = positions_.at(name);
      plan_.blocks[block].outputs.push_back(position);
      if (reads.insert(position).second && is_owned(position, block)) {
        ++plan_.entries[position].readers;
      }
    }
    group_by_events(items);
    join_private_nodes(items, plan_.blocks[block].outputs);
    add_steps(items, block);
    for (const auto& item : items) {
      if (item.is_live) reads.insert(item.reads.begin(), item.reads.end());
      owner.slots.insert(item.slots.begin(), item.slots.end());
    }
    for (const auto read : reads) {
      if (plan_.entries[read].block != block) owner.reads.insert(read);
    }
    return block;
  }

  plan_item item_of(const node& each, std::size_t block) {
    plan_item item{{.kind = action_of_node(each), .source = &each, .times = times_.at(&each)}};
    for (const auto& name : each.inputs) item.step.inputs.push_back(positions_.at(name));
    item.reads.insert(item.step.inputs.begin(), item.step.inputs.end());
    if (slot_role(each)) item.slots.insert(text_of(each, "slot"));
    for (const char* name : {"body", "then_branch", "else_branch"}) {
      if (!is_standard(each, "Loop") && !is_standard(each, "If")) break;
      if (!each.attributes.contains(name)) continue;
      const auto& inner = graph_of(each, name);
      item.step.bodies.push_back(add_block(inner.nodes, inner.inputs, inner.outputs, item));
    }
    for (const auto& name : each.outputs) item.step.outputs.push_back(define(name, block));
    return item;
  }

  void add_steps(const std::vector<plan_item>& items, std::size_t block) {
    // A stage is cut into lists of at most `stage_nodes_max_` nodes.
    std::vector<std::vector<const plan_item*>> lists;
    std::map<std::size_t, std::size_t> open;
    for (const auto& item : items) {
      if (!item.is_live) continue;
      auto& list = open.try_emplace(item.group, lists.size()).first->second;
      if (list < lists.size() && lists[list].size() == stage_nodes_max_) list = lists.size();
      if (list == lists.size()) lists.emplace_back();
      lists[list].push_back(&item);
    }
    std::map<std::string, std::size_t> last_use;
    for (const auto& list : lists) {
      auto step = list.back()->step;
      plan_positions reads;
      for (const auto* item : list) reads.insert(item->reads.begin(), item->reads.end());
      for (const auto* item : list) {
        for (const auto result : item->step.outputs) reads.erase(result);
      }
      for (const auto read : reads) {
        if (!is_owned(read, block)) continue;
        step.needs.push_back(read);
        ++plan_.entries[read].readers;
      }
      if (list.back()->is_pure()) step.inputs.assign(reads.begin(), reads.end());
      for (const auto& slot : list.back()->slots) {
        if (last_use.contains(slot)) step.after.push_back(last_use[slot]);
        last_use[slot] = plan_.steps.size();
      }
      plan_.blocks[block].steps.push_back(plan_.steps.size());
      plan_.steps.push_back(std::move(step));
    }
    for (std::size_t i = 0; i < lists.size(); ++i) {
      if (lists[i][0]->is_pure()) make_stage(lists[i], plan_.steps[plan_.blocks[block].steps[i]]);
    }
  }

  void make_stage(const std::vector<const plan_item*>& list, part_plan::step& step) const {
    optimizers::stage_options options{.count_max = count_max_,
                                      .find_operator = find_registered_operator};
    const auto name_of = [&](std::size_t position) {
      const auto& entry = plan_.entries[position];
      if (entry.type->has_rows()) options.row_values.insert(entry.name);
      return entry.name;
    };
    std::vector<node> nodes;
    step.outputs.clear();
    for (const auto* item : list) {
      nodes.push_back(*item->step.source);
      std::ranges::transform(item->step.inputs, nodes.back().inputs.begin(), name_of);
      for (const auto result : item->step.outputs) {
        auto name = name_of(result);
        if (plan_.entries[result].readers == 0) continue;
        step.outputs.push_back(result);
        options.outputs.push_back(std::move(name));
      }
    }
    step.nodes = nodes.size();
    step.stage.emplace(std::move(nodes), options);
  }

  std::size_t count_max_;
  std::size_t stage_nodes_max_;
  const type_table* types_ = nullptr;
  std::map<const node*, double> times_;
  std::map<std::string, std::size_t> positions_;
  part_plan plan_;
};

}  // namespace

part_plan plan_parts(const std::vector<derived_part>& parts, std::size_t count_max,
                     std::size_t stage_nodes_max) {
  part_planner planner(count_max, stage_nodes_max);
  for (const auto& each : parts) planner.add_part(each);
  return std::move(planner).finish();
}

}  // namespace starling::programs
