#include "deploy/programs/table_findings.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "actors/program/site/approval_review_driver.hpp"
#include "deploy/config/keys/table_dictionary.hpp"
#include "deploy/programs/study_file.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/core/data/text_encoding.hpp"
#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/datasets/sources/typed_source.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/programs/analysis/derived_part.hpp"
#include "optimizers/programs/graph/data_calls.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::deploy {

namespace {

using declared_type = dataset::variable::kind;

/// Adds a column as a call reads it, unless it is declared or is known better already.
void add_implied(const dataset::variable& read, std::size_t declared,
                 const optimizers::cohort& cohort, optimizers::dictionary& to) {
  auto known = std::ranges::find(to, read.name, &dataset::variable::name);
  if (known == to.end()) known = to.insert(known, {read.name});
  const bool is_declared = static_cast<std::size_t>(known - to.begin()) < declared;
  if (!is_declared && known->type == declared_type::text) {
    known->type = read.type;
    known->levels = read.levels;
  }
  const auto codes = cohort.missing_codes.find(read.name);
  if (codes == cohort.missing_codes.end()) return;
  for (const auto& code : codes->second) {
    if (std::ranges::count(known->missing, code) == 0) known->missing.push_back(code);
  }
}

/// The only one of `known` that begins with `word`, or with which it begins.
std::string level_like(const std::string& word, const std::vector<std::string>& known) {
  const auto small = optimizers::in_small_letters(word);
  std::vector<std::string> alike;
  std::ranges::copy_if(known, std::back_inserter(alike), [&](const std::string& level) {
    const auto other = optimizers::in_small_letters(level);
    return small.starts_with(other) || other.starts_with(small);
  });
  return alike.size() == 1 && !optimizers::read_float64(word, '.') ? alike[0] : "?";
}

/// The columns that could be a variable: the one with a similar name, and those whose cells fit.
std::vector<std::string> likely_columns(const optimizers::column_table& table,
                                        const std::vector<std::string>& unused,
                                        dataset::variable declared, std::size_t rows) {
  constexpr std::size_t tried_max = 50, likely_max = 4;
  std::vector<std::string> likely;
  if (const auto similar = nearest(declared.name, unused); !similar.empty())
    likely.push_back(similar);
  if (declared.type == declared_type::text || unused.size() > tried_max) return likely;
  table.prefetch(unused);
  for (const auto& name : unused) {
    declared.name = name;
    const auto found = optimizers::check_table(table, {declared});
    const auto is_rare = [&](const auto& one) { return one.rows > 0 && 2 * one.rows < rows; };
    if (found && std::ranges::all_of(*found, is_rare) && likely.size() < likely_max &&
        std::ranges::count(likely, name) == 0)
      likely.push_back(name);
  }
  return likely;
}

/// All values of a column that must become 0 and 1, since those that look right may not be.
std::string proposed_binary(const optimizers::column_table& table, const std::string& name) {
  constexpr std::size_t values_max = 5;
  const auto cells = table.texts(name).value();
  std::set<std::string> values(cells.begin(), cells.end());
  values.erase("");
  std::string entries;
  for (const auto& value : values)
    entries.append(entries.empty() ? "" : ", ").append(quoted(value)) += ": \"?\"";
  return values.size() > values_max ? "" : "values: {" + entries + '}';
}

std::string proposed_entry(const dataset::variable& declared, const optimizers::mismatch& found,
                           std::size_t rows) {
  constexpr std::size_t codes_max = 3;
  std::string entries;
  for (const auto& cell : found.values) {
    entries.append(entries.empty() ? "" : ", ") += quoted(cell.first);
    if (found.why.cause == run_cause::undeclared_level)
      entries.append(": ") += quoted(level_like(cell.first, declared.levels));
  }
  const bool are_codes = found.values.size() <= codes_max && 2 * found.rows < rows;
  auto conversion =
      "factor: \"?\"" + (declared.unit.empty() ? "" : ", unit: " + quoted(declared.unit));
  switch (found.why.cause) {
    case run_cause::undeclared_level:
      return "values: {" + entries + '}';

    case run_cause::not_a_date:
      return are_codes ? "missing: [" + entries + ']' : "date: \"?\"";
    case run_cause::not_a_number:
    case run_cause::implausible_values:
      return are_codes ? "missing: [" + entries + ']' : conversion;
    case run_cause::other_unit:
      return conversion;
    default:
      return "";
  }
}

}  // namespace

optimizers::dictionary variables_of(const programs::program_file& file) {
  const auto note = file.notes.find(programs::variables_note);
  auto all = optimizers::parse_dictionary(note == file.notes.end() ? "" : note->second);
  const auto declared = all.size();
  auto places = programs::places_of(file);
  std::erase(places, programs::centre);
  for (const auto& part : programs::derive_parts(file, places)) {
    std::map<std::string, optimizers::cohort> cohorts;
    programs::for_each_node(part.nodes, [&](const programs::node& call) {
      if (programs::role_of(call) != programs::role::data) return;
      auto& cohort = cohorts[programs::text_of(call, "slot")];
      if (call.operation == "Cohort") {
        cohort = programs::cohort_of(call);
        for (const auto& name : cohort.sources()) add_implied({name}, declared, cohort, all);
      }
      const auto& names = programs::texts_of(call, "columns");
      for (const auto& name : names) {
        dataset::variable read{name, declared_type::number};
        read.levels = programs::texts_of(call, &name == &names.back() ? "levels" : "groups");
        if (!read.levels.empty()) read.type = declared_type::category;
        if (cohort.find(name) == nullptr) add_implied(read, declared, cohort, all);
      }
    });
  }
  return all;
}

optimizers::dictionary read_variables(const std::string& file) {
  if (!is_study_file(file))
    return variables_of(programs::read_program(programs::read_program_bytes(file, "")));
  const auto document = parse_document_file(file, "a study or a swarm file");
  if (!document) throw std::invalid_argument(to_string(document.error()));
  const auto child = [](const node& map, const char* key) {
    const auto found = std::ranges::find(map.children, key, &node::key);
    return found == map.children.end() ? node() : *found;
  };
  if (!child(*document, "analyses").key.empty())
    return variables_of(programs::read_program(build_named_program(file, {})));
  const auto given = child(child(*document, "data"), "variables");
  if (given.children.empty())
    throw std::invalid_argument(file + ": expected a study with analyses, or data.variables");
  optimizers::dictionary variables;
  if (const auto wrong = dictionary().read(given, {}, variables)) {
    throw std::invalid_argument(to_string(config_error{
        file, wrong->line, wrong->column, "data.variables", wrong->message, wrong->accepted}));
  }
  return variables;
}

std::string proposed_mapping(const optimizers::column_table& table,
                             const optimizers::dictionary& variables,
                             const std::vector<optimizers::mismatch>& found) {
  auto unused = table.names();
  std::erase_if(unused, [&](const auto& name) {
    return std::ranges::any_of(variables, [&](const auto& one) {
      return static_cast<bool>(optimizers::find_column({name}, one.name));
    });
  });
  const auto all = table.typed({});
  const auto rows = all ? all->rows.count : 0;
  std::string text;
  for (const auto& declared : variables) {
    const auto& name = declared.name;
    std::vector<std::string> entries;
    for (const auto& one : found) {
      if (one.why.subject != name) continue;
      if (one.why.cause == run_cause::missing_column) {
        const auto likely = likely_columns(table, unused, declared, rows);
        text.append("  ").append(quoted(name)) += ": \"?\"  # absent, or its column";
        text += likely.empty() ? "\n" : ", perhaps: " + messages::listed(likely) + '\n';
      }
      const bool is_binary = declared.type == declared_type::binary && !one.values.empty();
      const auto entry =
          is_binary ? proposed_binary(table, name) : proposed_entry(declared, one, rows);
      const auto key = entry.substr(0, entry.find(':'));
      if (std::ranges::none_of(entries,
                               [&](const auto& other) { return other.starts_with(key); }) &&
          !entry.empty())
        entries.push_back(entry);
    }
    if (entries.empty()) continue;
    text += "  " + quoted(name) + ": {";
    for (const auto& entry : entries)
      text.append(entry) += &entry == &entries.back() ? "}\n" : ", ";
  }
  return text.empty() ? text : messages::printable_lines("variables:\n" + text);
}

bool is_mere_note(run_cause cause) {
  return cause == run_cause::no_values || cause == run_cause::labels_as_numbers ||
         cause == run_cause::zone_assumed;
}

}  // namespace starling::deploy
