#include "actors/program/part/install_checks.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "actors/program/roles/data_source.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/onnx/stage/withholding.hpp"

namespace starling::programs {

namespace {

/// `name`: a slot or a control operator.
void require_allowed_component(const part_state& state, const slot_bindings& bindings,
                               const std::string& name, const char* use) {
  const auto bound = bindings.find(name);
  const auto& allowed = state.policy.components;
  const auto require = [&](const std::string& type) {
    if (allowed.contains("*") || allowed.contains(type)) return;
    reject_install(install_fault::policy, std::string("the program sends ") + use + ' ' + type +
                                              ", which the policy's components do not include");
  };
  // A slot may be named like an operator, and then the name may stand for both.
  const node control{.operation = name, .domain = starling_domain};
  if (control_node::of(control, 0)) require(name);
  const bool is_slot = std::ranges::any_of(
      state.parts, [&](const derived_part& each) { return each.slots.contains(name); });
  if (is_slot && bound != bindings.end()) require(bound->second.component);
}

}  // namespace

void reject_install(install_fault kind, const std::string& message,
                    const std::string& public_message, attribution why) {
  throw install_error{kind, messages::printable_lines(message),
                      messages::printable_lines(public_message.empty() ? message : public_message),
                      std::move(why)};
}

void check_permissions(part_state& state, const slot_bindings& bindings, const derived_part& each) {
  const auto& leaves = each.leaves;
  const auto& policy = state.policy;
  const auto origin = leaves.origin();
  const bool has_data =
      std::ranges::any_of(each.slots, [](const auto& entry) { return entry.second == role::data; });
  if (each.place == centre && !has_data && state.parts.size() == 1) return;
  state.has_budget = true;
  for (const auto& column : leaves.columns) {
    if (!policy.columns || policy.columns->contains(column)) continue;
    reject_install(install_fault::policy,
                   "the program reads " + (column == "*" ? "all columns" : "the column " + column) +
                       ", which the policy does not allow");
  }
  for (const auto& sent : leaves.values) {
    for (const auto& sum : sent.origin.sums) state.guarded_sums.emplace(sum, sent.name);
    if (sent.level != grade::rows || policy.reveal) continue;
    reject_install(install_fault::policy, "the program reveals values of single rows in \"" +
                                              sent.name + "\"; the policy does not allow reveal");
  }
  for (const auto& name : origin.components)
    require_allowed_component(state, bindings, name, "results of");
  for (const auto& slot : leaves.protocols)
    require_allowed_component(state, bindings, slot, "messages of");
}

void check_cost(const part_state& state) {
  if (const auto excess = state.excess_cost()) {
    reject_install(install_fault::too_large, *excess,
                   "the program may need more memory or work than the policy allows");
  }
}

void check_amounts(const part_state& state) {
  const auto& policy = state.policy;
  std::ostringstream text;
  text.precision(15);
  if (state.has_budget && state.numbers_max() > policy.budget) {
    text << "the program may send " << state.numbers_max() << " numbers; the policy's budget is "
         << policy.budget;
    reject_install(install_fault::policy, text.str(),
                   "the program may send more numbers than the policy's budget");
  }
  for (const auto& each : state.parts) {
    for (const auto& [slot, table] : state.tables) {
      const auto allowed = policy.parameters_per_row * static_cast<double>(table.rows);
      if (table.rows == 0 && !table.excluded_lines.empty()) continue;
      if (!each.slots.contains(slot) || !(static_cast<double>(each.leaves.parameters) > allowed)) {
        continue;
      }
      text << "too few rows for " << each.leaves.parameters << " parameters: the policy allows "
           << policy.parameters_per_row << " parameters per row";
      const auto public_text = text.str();
      text << ", and the table has " << table.rows << " complete rows";
      reject_install(install_fault::policy, text.str(), public_text,
                     {run_cause::too_many_parameters});
    }
  }
}

void check_columns(part_state& state) {
  const auto& policy = state.policy;
  std::set<std::pair<std::string, std::string>> summed;
  for (const auto& each : state.parts) {
    for (const auto& sent : each.leaves.values) {
      if (sent.level == grade::summary && !(sent.origin.withholds && policy.withhold))
        summed.insert(sent.origin.reads.begin(), sent.origin.reads.end());
    }
  }
  const auto require_none = [&](const std::string& what, std::size_t rows) {
    const auto text = " singles out a cell of fewer than " + std::to_string(policy.smallest_cell) +
                      " rows, the smallest that the site's policy allows";
    // Like every breach of the cell rule, this stops the run; here before its first step.
    if (rows > 0 && !state.failure)
      state.failure = {part_failure::reason::policy,
                       what + text + " (one has " + std::to_string(rows) + ')',
                       "a column or filter" + text,
                       {run_cause::small_cell}};
  };
  for (const auto& [slot, made] : state.components) {
    const auto* source = dynamic_cast<const data_source*>(made.get());
    if (source == nullptr || source->is_private()) continue;
    for (const auto& [what, rows] : source->singled_out()) require_none(what, rows);
    for (std::size_t i = 0; i < source->requests().size(); ++i) {
      const auto& column = source->requests()[i];
      const auto cells = source->loaded().cells(i);
      const auto what = "the column '" + column.name + "'";
      if (summed.contains({slot, column.name}))
        require_none(what, optimizers::rows_singled_out(cells, policy.smallest_cell));
      if (column.levels.empty()) continue;
      std::set<double> levels;
      std::ranges::copy_if(cells, std::inserter(levels, levels.end()),
                           [](double x) { return !std::isnan(x); });
      if (static_cast<double>(levels.size()) >
          std::min(policy.levels_max, policy.levels_per_row * static_cast<double>(cells.size())))
        reject_install(install_fault::policy,
                       what + " has more categories than levels_max or levels_per_row allow",
                       "a column has more categories than the policy allows",
                       {run_cause::too_many_categories, column.name});
    }
  }
}

void apply_policy(const site_policy& policy, derived_part& to) {
  edit_each_node(to.nodes, [&](node& each) {
    if (!policy.pairs && is_starling(each, "Cross"))
      each.attributes["pairs"] = integer_attribute(0);
    if (policy.withhold && is_withholding(each))
      each.attributes["smallest"] =
          integer_attribute(static_cast<std::int64_t>(policy.smallest_cell));
  });
}

}  // namespace starling::programs
