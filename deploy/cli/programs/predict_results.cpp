#include "deploy/cli/programs/predict_results.hpp"

#include <stdexcept>
#include <system_error>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/config/value.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "messages/text/listed.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/datasets/table/column_choice.hpp"
#include "optimizers/inference/inputs/site_factors.hpp"
#include "optimizers/programs/statistics/predict.hpp"

namespace starling::deploy {

namespace {

/// Adds the factors that a federation's site has declared, for the columns that the table has.
messages::result<starling::dataset::csv, std::string> with_site_factors(
    const std::filesystem::path& folder, starling::dataset::csv table, const std::string& site) {
  const auto sites = optimizers::read_site_factors(folder);
  if (!sites) return messages::failure{sites.error()};
  if (sites->empty()) return table;
  if (site.empty()) {
    if (table.columns.empty()) print_warnings({optimizers::unnamed_site_warning({{}, *sites})});
    return table;
  }
  std::vector<std::string> known;
  for (const auto& one : *sites) known.push_back(one.first);
  if (!sites->contains(site))
    return messages::failure{"--site: no site is named " + site +
                             " (accepted: " + messages::listed(known) + ')'};
  if (!table.columns.empty() || table.path == "-")
    return messages::failure{
        std::string("--site needs a file, and no factors in --set data.columns")};
  const auto plain = optimizers::column_table::open(table);
  if (!plain) return messages::failure{optimizers::to_string(plain.error())};
  for (const auto& [name, factor] : sites->at(site)) {
    if (optimizers::find_column(plain->names(), name))
      table.columns.push_back({name, starling::dataset::column::use::number, factor});
    log_line(("'" + name + "' is in the common unit in all results; ").append(site) +
             " multiplies it by " + printed(factor));
  }
  return table;
}

}  // namespace

std::filesystem::path results_file_of(const std::filesystem::path& model) {
  std::error_code error;
  if (std::filesystem::exists(model / "model.safetensors", error)) return {};
  auto path = std::filesystem::is_directory(model, error) ? model / "results.json" : model;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  const auto start = optimizers::read_part(path, 0, 1 << 20);
  if (!start || !programs::is_results_json(*start)) return {};
  return path;
}

messages::result<std::string, std::string> predict_from_results(
    const std::filesystem::path& results, const starling::dataset::csv& table,
    const results_request& wanted) {
  const auto json = optimizers::read_whole(results);
  if (!json) return messages::failure{json.error()};
  programs::program_results fitted;
  try {
    fitted = programs::read_results(*json);
  } catch (const std::invalid_argument& error) {
    return messages::failure{results.string() + ": " + error.what()};
  }
  const auto own = with_site_factors(results.parent_path(), table, wanted.site);
  if (!own) return messages::failure{own.error()};
  const auto rows = optimizers::column_table::open(*own);
  if (!rows) return messages::failure{optimizers::to_string(rows.error())};
  const bool only_for_units =
      std::filesystem::exists(results.parent_path() / optimizers::site_factors_file_name);
  const auto site = only_for_units && !programs::depends_on_site(fitted) ? "" : wanted.site;
  try {
    if (wanted.evaluates) {
      const auto found = evaluate_results(fitted, *rows, site);
      print_warnings(found.warnings);
      return wanted.as_json ? to_json(found) : results_text(found);
    }
    const auto predicted = programs::predict_rows(fitted, *rows, site, wanted.id);
    print_warnings(predicted.warnings);
    return wanted.as_json ? to_json(predicted.table) : to_csv(predicted.table);
  } catch (const std::invalid_argument& error) {
    return messages::failure{std::string(error.what())};
  }
}

void register_programs(command_registry& into) {
  into.commands.add([](CLI::App& app, const auto&, int& status) { add_program(app, status); });
  into.results_file_of = results_file_of;
  into.predict_from_results = predict_from_results;
}

}  // namespace starling::deploy
