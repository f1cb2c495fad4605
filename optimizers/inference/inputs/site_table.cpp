#include "optimizers/inference/inputs/site_table.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace starling::optimizers {

namespace {

/// How well a table fits the training range under one set of factors.
struct unit_fit {
  std::size_t shifted_inputs = 0;
  std::size_t outlying_inputs = 0;
};

unit_fit fit_of_units(const training_tables& training, const dataset& examples) {
  const auto found = find_outlying_inputs(training.range, training.schema.scaling, examples);
  const auto shifted = std::ranges::count_if(found, &outlying_input::shifted);
  return {static_cast<std::size_t>(shifted), found.size()};
}

}  // namespace

messages::result<fitted_table, data_error> fit_table_with_factors(std::string bytes,
                                                                  const table_schema& schema,
                                                                  starling::dataset::csv options,
                                                                  const column_factors& factors) {
  options.columns.clear();
  for (const auto& [name, factor] : factors) {
    options.columns.push_back({name, starling::dataset::column::use::number, factor});
  }
  return fit_table(std::move(bytes), schema, options);
}

messages::result<fitted_table, data_error> fit_table_of_any_site(
    std::string bytes, const training_tables& training, const starling::dataset::csv& options) {
  const auto& units = training.units;
  const auto& assumed = units.by_default();
  if (!units.differ_by_site()) {
    return fit_table_with_factors(std::move(bytes), training.schema, options, assumed);
  }
  std::map<column_factors, unit_fit> candidates{{assumed, {}}};
  for (const auto& site : units.sites) candidates.try_emplace(site.second);
  for (auto& [factors, fit] : candidates) {
    auto table = fit_table_with_factors(bytes, training.schema, options, factors);
    if (!table) return table;
    const auto known = find_held_out_rows(training.splits, table->examples);
    if (known && !factors.empty()) {
      table->remarks.push_back("this is the table of site " + known->site + ": read with " +
                               describe_factors(factors));
    }
    if (known) return table;
    fit = fit_of_units(training, table->examples);
  }
  const unit_fit by_default = candidates[assumed];
  std::vector<const column_factors*> better;
  bool ambiguous = false;
  for (const auto& [factors, fit] : candidates) {
    if (factors == assumed) continue;
    if (by_default.shifted_inputs > 0 && fit.shifted_inputs == 0) better.push_back(&factors);
    ambiguous = ambiguous || fit.outlying_inputs <= by_default.outlying_inputs;
  }
  const bool inferred = better.size() == 1;
  const auto& chosen = inferred ? *better.front() : assumed;
  auto table = fit_table_with_factors(std::move(bytes), training.schema, options, chosen);
  if (table && (inferred || ambiguous || !chosen.empty())) {
    table->remarks.push_back("no site is named: read with " + describe_factors(chosen) +
                             (inferred ? ", since only then the rows fit the training range" : "") +
                             "; --site NAME chooses (" + describe_sites(units) + ")");
  }
  return table;
}

}  // namespace starling::optimizers
