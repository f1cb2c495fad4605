#include "optimizers/programs/bundled/catalogue.hpp"

#include <algorithm>
#include <stdexcept>

#include "messages/text/listed.hpp"
#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/graph/passport.hpp"
#include "optimizers/programs/graph/program_error.hpp"
#include "optimizers/programs/graph/setting_note.hpp"

namespace starling::programs {
namespace {

constexpr const char* bundled_name_key = "starling.bundled";
/// Followed by the option's name. Its values are the lines of the entry.
constexpr std::string_view bundled_option_prefix = "starling.option.";

result_table table_of_outputs(const program_outputs& outputs) {
  result_table table{"outputs", {"name", "index", "value"}};
  for (const auto& [name, numbers] : outputs.values) {
    const auto all = values_of(numbers);
    for (std::size_t i = 0; i < all.size(); ++i) {
      std::string index;
      auto rest = static_cast<std::int64_t>(i);
      for (auto size = numbers.shape.rbegin(); size != numbers.shape.rend(); rest /= *size++) {
        index.insert(0, std::to_string(rest % *size) + (index.empty() ? "" : ","));
      }
      table.rows.push_back({name, index, all[i]});
    }
  }
  return table;
}

}  // namespace

const std::vector<bundled_program>& bundled_programs() {
  static const std::vector<bundled_program> all{
      summary_program(), crosstab_program(),      glm_program(),      kaplan_meier_program(),
      cox_program(),     boosted_trees_program(), kmeans_program(),   pca_program(),
      fedavg_program(),  split_program(),         validate_program(), study_program()};
  return all;
}

const bundled_program& find_bundled(std::string_view name) {
  std::vector<std::string> names;
  for (const auto& program : bundled_programs()) {
    if (program.name == name) return program;
    names.push_back(program.name);
  }
  throw std::invalid_argument("no bundled program is named '" + std::string(name) +
                              "' (accepted: " + messages::listed(names) + ")");
}

optimizers::onnx_file build_bundled(std::string_view name, const bundled_options& options) {
  const auto& program = find_bundled(name);
  auto complete = complete_options(program.options, options);
  for (auto& option : complete) {
    for (auto& text : option.second) std::ranges::replace(text, '\n', ' ');
  }
  auto file = program.build(complete);
  file.notes[bundled_name_key] = program.name;
  for (const auto& [option, texts] : complete) {
    auto& entry = file.notes[std::string(bundled_option_prefix) + option];
    for (const auto& text : texts) entry.append(text).append("\n");
  }
  return file;
}

bundled_origin origin_of(const optimizers::onnx_file& file) {
  bundled_origin origin;
  for (const auto& [key, entry] : file.notes) {
    if (key == bundled_name_key) origin.name = entry;
    if (!key.starts_with(bundled_option_prefix)) continue;
    auto& texts = origin.options[key.substr(bundled_option_prefix.size())];
    for (std::size_t start = 0; start < entry.size(); start += texts.back().size() + 1) {
      texts.push_back(entry.substr(start, entry.find('\n', start) - start));
    }
  }
  return origin;
}

bool matches_origin(const optimizers::onnx_file& file) {
  try {
    auto origin = origin_of(file);
    const bool marks_analyses = std::ranges::any_of(
        file.notes, [](const auto& note) { return note.first.starts_with(analysis_note_prefix); });
    if (origin.name == "study" && !marks_analyses) origin.options["together"] = {"true"};  // 0.3.0
    const auto rebuilt = build_bundled(origin.name, origin.options);
    return graph_hash(rebuilt) == graph_hash(file) &&
           read_passport(rebuilt).bindings == read_passport(file).bindings;
  } catch (const std::invalid_argument&) {
    return false;
  } catch (const program_error&) {
    return false;
  }
}

program_results results_of(const optimizers::onnx_file& file, const program_outputs& outputs) {
  const auto origin = origin_of(file);
  if (origin.name.empty()) return {.tables = {table_of_outputs(outputs)}};
  const auto& program = find_bundled(origin.name);
  program_results results{origin.name, complete_options(program.options, origin.options)};
  interpret_analysis(program, outputs, results);
  if (!outputs.sites.empty() && results.contributors == 0) {
    results.contributors = outputs.sites.size();
    results.facts.emplace_back("site_names", messages::listed(outputs.sites));
  }
  return results;
}

}  // namespace starling::programs
