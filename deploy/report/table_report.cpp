#include "deploy/report/table_report.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/run_json.hpp"
#include "optimizers/core/data/table_summary.hpp"
#include "optimizers/core/model_files/checkpoint_files.hpp"

namespace starling::deploy {

namespace {

using optimizers::column_summary;
using optimizers::column_use;

nlohmann::ordered_json column_entry(const column_summary& column) {
  nlohmann::ordered_json out{
      {"name", column.name}, {"type", name_of(column.type)}, {"use", name_of(column.use)}};
  if (column.levels > 0) out["levels"] = column.levels;
  if (column.pools_others) out["pools_others"] = true;
  if (column.marks_missing) out["marks_missing"] = true;
  if (!column.unit.empty()) out["unit"] = column.unit;
  return out;
}

std::string rows_sentence(const optimizers::table_summary& table, bool is_host) {
  return std::string(is_host ? "This host has " : "There are ") + grouped(table.train) +
         " training rows" +
         (table.validation > 0
              ? ", " + grouped(table.validation) + " validation rows that judge the rounds,"
              : "") +
         " and " + grouped(table.test) + " test rows.";
}

}  // namespace

std::string run_json(const report_input& input) {
  auto text = to_json(input.result, input.diagnosis);
  text.erase(text.rfind("\n}"));
  text += ",\n  \"starling_version\": \"" STARLING_VERSION "\"";
  if (!input.starting_model.empty())
    text += ",\n  \"starting_model\": \"" + input.starting_model + '"';
  if (input.inputs.contains(optimizers::personal_layers_key))
    text += ",\n  \"personal_layers\": true";
  if (!input.table) return text + "\n}\n";
  const auto& table = *input.table;
  nlohmann::ordered_json all{{"name", table.name},
                             {"train_rows", table.train},
                             {"validation_rows", table.validation},
                             {"test_rows", table.test}};
  for (const auto& column : table.columns) all["columns"].push_back(column_entry(column));
  return text +
         ",\n  \"table\": " + all.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) +
         "\n}\n";
}

std::shared_ptr<const optimizers::table_summary> table_in_run_json(std::string_view text) try {
  const auto run = nlohmann::json::parse(text);
  if (!run.contains("table")) return nullptr;
  const auto& all = run.at("table");
  optimizers::table_summary table{all.at("name").get<std::string>()};
  all.at("train_rows").get_to(table.train);
  all.at("validation_rows").get_to(table.validation);
  all.at("test_rows").get_to(table.test);
  for (const auto& entry : all.at("columns")) {
    const auto type = optimizers::column_type_named(entry.at("type").get<std::string>());
    const auto use = optimizers::column_use_named(entry.at("use").get<std::string>());
    if (!type || !use) return nullptr;
    table.columns.push_back({entry.at("name").get<std::string>(), *type, *use,
                             entry.value("levels", std::size_t{0}),
                             entry.value("pools_others", false),
                             entry.value("marks_missing", false), entry.value("unit", "")});
  }
  return std::make_shared<const optimizers::table_summary>(std::move(table));
} catch (const nlohmann::json::exception&) {
  return nullptr;
}

std::string beside_trivial_model(const held_out_figures& figures) {
  if (figures.examples == 0) return {};
  if (figures.labels.empty()) {
    const double share = figures.rmse / figures.deviation;
    return "error " + describe(measure::real, figures.rmse) + ", beside " +
           describe(measure::real, figures.deviation) + " for always predicting the mean" +
           (std::isfinite(share) ? ": R² " + fixed(1 - share * share, 2) : "");
  }
  double right = 0, commonest = 0, areas = 0, ranked = 0;
  for (const auto& label : figures.labels) {
    right += static_cast<double>(label.right);
    commonest = std::max(commonest, static_cast<double>(label.examples));
    areas += std::isnan(label.auc) ? 0 : label.auc;
    ranked += std::isnan(label.auc) ? 0 : 1;
  }
  const auto all = static_cast<double>(figures.examples);
  return "accuracy " + describe(measure::fraction, right / all) + ", beside " +
         describe(measure::fraction, commonest / all) + " for always naming the commonest class" +
         (ranked > 0 ? "; AUC " + fixed(areas / ranked, 2) + ", beside 0.50" : "");
}

std::string table_figure(const report_input& input) {
  constexpr std::size_t open_max = 12, rows_max = 1'000;
  if (!input.table) return {};
  const auto& table = *input.table;
  const auto label = std::ranges::find(table.columns, column_use::label, &column_summary::use);
  const auto compared = input.result.held_out ? beside_trivial_model(*input.result.held_out) : "";
  std::string rows;
  for (std::size_t i = 0; i < std::min(table.columns.size(), rows_max); ++i) {
    rows += "<tr><td>" + escaped(printable(table.columns[i].name)) + "</td><td>" +
            escaped(printable(describe_column(table.columns[i]))) + "</td></tr>";
  }
  const auto left_out = std::ranges::count_if(
      table.columns, [](const auto& one) { return one.use > column_use::group; });
  return "<style>table.audit.columns { width: auto; } table.audit.columns td { text-align: left; "
         "padding-right: 32px; }</style><div class=\"plots\" style=\"margin-bottom: 14px\">"
         "<figure class=\"wide\"><figcaption><h2>" +
         escaped(printable((label == table.columns.end() ? "" : "'" + label->name + "' from ") +
                           table.name)) +
         "</h2>" +
         (compared.empty() ? "" : "<p><b>On the test rows: " + escaped(compared) + ".</b></p>") +
         "<p>" + rows_sentence(table, !input.result.host.empty()) + "</p></figcaption><details" +
         (table.columns.size() <= open_max ? " open=\"\"" : "") + "><summary>" +
         grouped(table.columns.size()) + " columns" +
         (left_out > 0 ? ", of which " + std::to_string(left_out) + " left out" : "") +
         (table.columns.size() > rows_max ? "; run.json lists all" : "") +
         "</summary><div class=\"scroll\"><table class=\"audit columns\"><tbody>" + rows +
         "</tbody></table></div></details></figure></div>\n";
}

}  // namespace starling::deploy
