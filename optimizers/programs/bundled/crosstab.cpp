#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/merged_bins.hpp"
#include "optimizers/programs/statistics/private_sums.hpp"

namespace starling::programs {
namespace {

struct crosstab_layout {
  std::vector<std::string> columns;
  declared_levels levels;
  std::vector<std::string> down;
  std::vector<std::string> across;

  explicit crosstab_layout(const bundled_options& options)
      : columns(option_names(options, "columns")), levels(option_levels(options, columns)) {
    if (columns.size() != 2 || levels.size() != 2) {
      throw std::invalid_argument("--columns: expected two columns, each with --levels COLUMN=a,b");
    }
    down = levels.at(columns[0]);
    across = levels.at(columns[1]);
  }
};

value cell_of_row(const table_slot& table, const crosstab_layout& layout) {
  const auto row = table.category(layout.columns[0], layout.down);
  const auto column = table.category(layout.columns[1], layout.across);
  return row * static_cast<double>(layout.across.size()) + column;
}

value record_crosstab_inexactness(graph& g, const bundled_options& options) {
  const crosstab_layout layout(options);
  const auto withheld = total(small_cells(cell_of_row(g.data(complete_rows_slot), layout),
                                          std::ssize(layout.down), std::ssize(layout.across)));
  return inexactness(withheld, withheld);
}

void record_crosstab(graph& g, const bundled_options& options) {
  const crosstab_layout layout(options);
  if (wants_privacy(options))
    return g.output(
        "released_counts",
        private_sums(options, 1, layout.columns[0], layout.levels).histogram(g, layout.columns[1]));
  const auto table = g.data(complete_rows_slot);
  count_rows(g, sum_of_all_sites(g));
  const auto cell = cell_of_row(table, layout);
  const auto cells = std::ssize(layout.down) * std::ssize(layout.across);
  const auto withheld =
      reshape(small_cells(cell, std::ssize(layout.down), std::ssize(layout.across)), {cells});
  g.output("released_counts",
           g.sum("counts", sum_by(table.ones(), released_groups(cell, withheld), cells)));
  g.output("withheld", g.sum("withheld", withheld));
}

/// Pearson's test, without a continuity correction, over the categories that have rows.
void interpret_crosstab(const program_outputs& outputs, program_results& results) {
  const crosstab_layout layout(results.options);
  if (!wants_privacy(results.options) && !report_rows(outputs, results)) return;
  const auto width = layout.across.size();
  const auto counts = outputs.numbers(outputs.has("counts") ? "counts" : "released_counts",
                                      layout.down.size() * width);
  const auto withheld = outputs.has("withheld") ? outputs.numbers("withheld", counts.size())
                                                : std::vector<double>(counts.size());
  result_table incomplete{"withheld", {"row", "column", "at_least"}};
  std::vector<double> row_totals(layout.down.size());
  std::vector<double> column_totals(width);
  result_table table{"counts", {layout.columns[0]}};
  for (const auto& level : layout.across) table.columns.push_back(layout.columns[1] + '=' + level);
  for (std::size_t i = 0; i < counts.size(); ++i) {
    row_totals[i / width] += counts[i];
    column_totals[i % width] += counts[i];
    if (i % width == 0) table.rows.push_back({layout.down[i / width]});
    table.rows.back().emplace_back(withheld[i] > 0 ? std::nan("") : counts[i]);
    if (withheld[i] > 0)
      incomplete.rows.push_back({layout.down[i / width], layout.across[i % width], counts[i]});
  }
  results.tables = {table};
  if (wants_privacy(results.options))
    return private_sums(results.options, 1, "", {}).report(outputs, results);
  if (!incomplete.rows.empty()) {
    results.tables.push_back(incomplete);
    results.warnings.emplace_back(
        "a site withholds small cells and those that would reveal them, so there is no test; "
        "--derive can merge categories");
    return;
  }
  const double all = std::accumulate(counts.begin(), counts.end(), 0.0);
  double statistic = 0;
  bool sparse = false;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const double expected = row_totals[i / width] * column_totals[i % width] / all;
    if (expected <= 0) continue;
    statistic += (counts[i] - expected) * (counts[i] - expected) / expected;
    sparse = sparse || expected < 5;
  }
  const auto free = [](const std::vector<double>& totals) {
    return static_cast<int>(std::ranges::count_if(totals, [](double n) { return n > 0; })) - 1;
  };
  const int degrees = free(row_totals) * free(column_totals);
  const bool is_exact = !outputs.has("noise");  // the test does not hold for noisy counts
  results.facts.emplace_back("chi_squared", is_exact ? statistic : std::nan(""));
  results.facts.emplace_back("degrees", static_cast<double>(degrees));
  results.facts.emplace_back("p_value",
                             is_exact ? chi_squared_p(statistic, degrees) : std::nan(""));
  if (sparse && is_exact)
    results.warnings.emplace_back("an expected count is below 5: the p-value is rough");
}

}  // namespace

bundled_program crosstab_program() {
  return analysis_program<crosstab_program>(
      {"crosstab",
       "A contingency table of two columns, with the chi-squared test",
       {columns_option(), levels_option(), epsilon_option(), delta_option()},
       nullptr,
       interpret_crosstab,
       record_crosstab,
       record_crosstab_inexactness});
}

}  // namespace starling::programs
