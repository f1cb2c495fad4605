#include "deploy/cli/programs/predict_results.hpp"

#include <stdexcept>
#include <system_error>

#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/model_loading.hpp"
#include "deploy/programs/results/program_review.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "optimizers/core/data/whole_file.hpp"
#include "optimizers/programs/statistics/predict.hpp"

namespace starling::deploy {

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
  const auto rows = optimizers::column_table::open(table);
  if (!rows) return messages::failure{optimizers::to_string(rows.error())};
  try {
    if (wanted.evaluates) {
      const auto found = evaluate_results(fitted, *rows, wanted.site);
      print_warnings(found.warnings);
      return wanted.as_json ? to_json(found) : results_text(found);
    }
    const auto predicted = programs::predict_rows(fitted, *rows, wanted.site, wanted.id);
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
