#include "optimizers/programs/statistics/stored_factors.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>

#include "messages/text/listed.hpp"
#include "optimizers/datasets/columns/table_check.hpp"
#include "optimizers/datasets/sources/typed_column.hpp"

namespace starling::programs {

void store_factors(const std::map<std::string, std::map<std::string, float>>& by_site,
                   program_results& results) {
  for (auto& one : results.analyses) store_factors(by_site, one);
  std::map<std::string, float> columns;
  for (const auto& site : by_site) columns.insert(site.second.begin(), site.second.end());
  if (columns.empty() || results.tables.empty()) return;
  result_table table{unit_factors_table, {"site", "column", "factor"}};
  for (const auto& [site, own] : by_site) {
    for (const auto& column : columns) {
      const auto& name = column.first;
      table.rows.push_back(
          {site, name, own.contains(name) ? optimizers::widened(own.at(name)) : 1});
    }
  }
  results.tables.push_back(std::move(table));
}

optimizers::column_table with_stored_factors(const program_results& fitted,
                                             const optimizers::column_table& table,
                                             const std::string& site,
                                             std::vector<std::string>& remarks) {
  const auto stored = std::ranges::find(fitted.tables, unit_factors_table, &result_table::name);
  if (stored == fitted.tables.end() || !table.factors().empty()) return table;
  const auto sites = stored->texts("site"), columns = stored->texts("column");
  const auto factors = stored->numbers("factor");
  const bool is_named = std::ranges::count(sites, site) > 0;
  std::map<std::string, float> chosen;
  for (std::size_t i = 0; i < sites.size(); ++i) {
    const auto factor = static_cast<float>(factors[i]);
    if ((is_named && sites[i] != site) ||
        chosen.emplace(columns[i], factor).first->second == factor)
      continue;
    const std::set names(sites.begin(), sites.end());
    throw std::invalid_argument(
        "the sites have different factors for '" + columns[i] +
        "'; name one with --site (accepted: " + messages::listed({names.begin(), names.end()}) +
        "), or give --set data.columns");
  }
  for (const auto& [column, factor] : chosen) {
    if (factor != 1)
      remarks.push_back("'" + column + "' is multiplied by " +
                        number_text(optimizers::widened(factor)) + ", as it was for the model");
  }
  return table.with_factors(chosen);
}

void compare_with_variables(const program_results& fitted, const optimizers::column_table& table,
                            std::vector<std::string>& remarks) {
  const auto found = optimizers::check_table(
      table, optimizers::parse_dictionary(option_text(fitted.options, "variables")));
  for (const auto& one : found ? *found : std::vector<optimizers::mismatch>()) {
    if (one.why.cause == run_cause::implausible_values || one.why.cause == run_cause::other_unit)
      remarks.push_back(one.text);
  }
}

}  // namespace starling::programs
