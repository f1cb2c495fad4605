#include "actors/program/part/install_checks.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "actors/program/part/cohort_differences.hpp"
#include "actors/program/roles/data_source.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/datasets/columns/table_check.hpp"
#include "optimizers/onnx/stage/withholding.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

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

/// Like every breach of the cell rule, this stops the run or an analysis; here before its first
/// step.
void require_no_small_cell(part_state& state, const std::string& slot, const std::string& what,
                           std::size_t rows) {
  const auto text = " singles out a cell of fewer than " +
                    std::to_string(state.policy.smallest_cell) +
                    " rows, the smallest that the site's policy allows";
  const auto local = what + text + " (one has " + std::to_string(rows) + ')';
  if (rows == 0 || state.failure || state.withdraw_table(slot, local)) return;
  state.failure = {part_failure::reason::policy,
                   local + state.policy.cell_rule_hint(),
                   "a column or filter" + text,
                   {run_cause::small_cell}};
}

void stop_unchecked_analysis(part_state& state, const std::string& slot) {
  const std::string text =
      "the study's filters are too many or too varied to check that their differences leave no "
      "small cell";
  if (state.failure || state.withdraw_table(slot, text)) return;
  state.failure = {
      part_failure::reason::policy, text + "; use fewer filters", text, {run_cause::small_cell}};
}

/// What a column adds to the masked count of the rows that differ from all the others.
double rows_apart(std::span<const double> cells, std::size_t enough) {
  if (const auto rows = optimizers::rows_singled_out(cells, enough))
    return static_cast<double>(rows);
  std::set<double> values;
  std::size_t filled = 0;
  for (const double x : cells) {
    if (!std::isnan(x) && ++filled > 0 && values.size() < 2) values.insert(x);
  }
  return static_cast<double>(filled < enough ? filled : values.size() > 1 ? enough : 0);
}

/// In a study, each model is compared with its own rows. Otherwise the largest is, with each slot.
std::int64_t parameters_on(const part_state& state, const derived_part& each,
                           const std::string& slot) {
  if (state.analyses.empty()) return each.leaves.parameters;
  std::int64_t most = 0;
  for (const auto& sent : each.leaves.values) {
    if (sent.origin.tables.contains(slot)) most = std::max(most, sent.parameters);
  }
  return most;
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

void check_amounts(part_state& state) {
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
      if (!each.slots.contains(slot)) continue;
      if (table.rows == 0) {
        const auto* analysis = state.analysis_of(slot);
        if (analysis != nullptr &&
            state.notes.at(analysis_note_prefix + *analysis) == sits_out_note)
          state.withdraw_table(slot, "it has no row with all values");
        continue;
      }
      const auto parameters = parameters_on(state, each, slot);
      const auto allowed = policy.parameters_per_row * static_cast<double>(table.rows);
      if (!(static_cast<double>(parameters) > allowed)) continue;
      text.str("");
      text << "too few rows for " << parameters << " parameters: the policy allows "
           << policy.parameters_per_row << " parameters per row";
      const auto public_text = text.str();
      text << ", and the table has " << table.rows << " complete rows";
      if (!state.withdraw_table(slot, text.str()))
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
  for (const auto& [slot, made] : state.components) {
    const auto* source = dynamic_cast<const data_source*>(made.get());
    if (source == nullptr || source->is_private()) continue;
    for (const auto& [what, rows] : source->singled_out())
      require_no_small_cell(state, slot, what, rows);
    for (std::size_t i = 0; i < source->requests().size(); ++i) {
      const auto& column = source->requests()[i];
      const auto cells = source->loaded().cells(i);
      const auto what = "the column '" + column.name + "'";
      if (summed.contains({slot, column.name}) && state.total_cell > 0) {
        state.unchecked_cells[""].push_back(rows_apart(cells, state.total_cell));
      } else if (summed.contains({slot, column.name})) {
        require_no_small_cell(state, slot, what,
                              optimizers::rows_singled_out(cells, policy.smallest_cell));
      }
      if (column.levels.empty()) continue;
      std::set<double> levels;
      std::ranges::copy_if(cells, std::inserter(levels, levels.end()),
                           [](double x) { return !std::isnan(x); });
      const auto why = what + " has more categories than levels_max or levels_per_row allow";
      if (static_cast<double>(levels.size()) >
              std::min(policy.levels_max,
                       policy.levels_per_row * static_cast<double>(cells.size())) &&
          !state.withdraw_table(slot, why))
        reject_install(install_fault::policy, why,
                       "a column has more categories than the policy allows",
                       {run_cause::too_many_categories, column.name});
    }
  }
}

void check_variables(part_state& state, const optimizers::column_table& table) {
  std::vector<std::string> columns;
  bool reads_exactly = false;
  for (const auto& each : state.parts) {
    columns.insert(columns.end(), each.leaves.columns.begin(), each.leaves.columns.end());
    reads_exactly = reads_exactly || each.leaves.reads_exactly;
  }
  if (columns.empty()) return;
  table.prefetch(columns);
  if (!state.notes.contains(variables_note)) return;
  optimizers::dictionary variables;
  try {
    variables = optimizers::parse_dictionary(state.notes.at(variables_note));
  } catch (const std::invalid_argument& error) {
    reject_install(install_fault::malformed, std::string("its variables: ") + error.what());
  }
  std::erase_if(variables,
                [&](const auto& one) { return std::ranges::count(columns, one.name) == 0; });
  // No row may stop a private program.
  const auto found = optimizers::check_table(table, variables, reads_exactly);
  for (const auto& one : found ? *found : std::vector<optimizers::mismatch>()) {
    if (!one.is_warning())
      reject_install(install_fault::failed_construction,
                     "the table does not fit the study's variables: " + one.text +
                         "; `starling program check` proposes a mapping",
                     "the table does not fit the study's variables", one.why);
    if (one.why.cause == run_cause::implausible_values)
      state.mismatches[one.text] = one.rows < state.policy.smallest_cell ? attribution{} : one.why;
  }
}

void check_cohorts(part_state& state, const install_settings& settings) {
  if (!settings.table) return;
  const auto& own_tables = settings.tables;
  const auto smallest = state.policy.smallest_cell;
  std::vector<std::pair<std::string, const data_source*>> sources;
  for (const auto& [slot, made] : state.components) {
    const auto* source = dynamic_cast<const data_source*>(made.get());
    if (source == nullptr || source->is_private() || source->requests().empty() ||
        own_tables.contains(slot) || smallest < 2)
      continue;
    sources.emplace_back(slot, source);
  }
  if (sources.size() < 2) return;
  const auto& first = *sources[0].second;
  const auto all = first.loaded().rows + first.dropped() + first.excluded_lines().size();
  cohort_differences filtered(all, smallest), complete(all, smallest);
  // A slot with more rows comes first, so that the narrower analysis is the one that gives way.
  std::ranges::stable_sort(sources, {},
                           [](const auto& one) { return one.second->excluded_lines().size(); });
  for (const auto& [slot, source] : sources) {
    if (state.has_withdrawn(slot)) continue;
    auto lines = source->excluded_lines();
    const auto rows = filtered.add(lines);
    if (!rows) stop_unchecked_analysis(state, slot);
    require_no_small_cell(state, slot,
                          "the difference between its filter and those of other analyses",
                          rows.value_or(0));
    if (rows != 0U) continue;
    for (const auto& column : source->incomplete_lines())
      lines.insert(lines.end(), column.second.begin(), column.second.end());
    std::ranges::sort(lines);
    const auto by_missing_values = complete.add(lines);
    if (by_missing_values == 0U) continue;
    state.tables.at(slot).remarks.push_back(
        "through missing values, " + slot.substr(0, slot.rfind('.')) +
        (by_missing_values ? " differs" : " may differ") +
        " from other analyses by fewer rows than the smallest cell, whose values the "
        "difference can reveal; a filter on is.na() for the whole study prevents that");
  }
}

void apply_policy(const site_policy& policy, derived_part& to, bool on_total) {
  edit_each_node(to.nodes, [&](node& each) {
    if (!policy.pairs && is_starling(each, "Cross"))
      each.attributes["pairs"] = integer_attribute(0);
    if (policy.withhold && is_withholding(each) && !(on_total && is_starling(each, "SmallCells")))
      each.attributes["smallest"] =
          integer_attribute(static_cast<std::int64_t>(policy.smallest_cell));
  });
}

}  // namespace starling::programs
