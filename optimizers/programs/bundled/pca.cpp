#include <algorithm>
#include <numeric>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/newton.hpp"

namespace starling::programs {
namespace {

std::size_t pca_components(const bundled_options& options) {
  const auto columns = option_names(options, "columns").size();
  return options.contains("components") ? option_integer(options, "components", 1, columns)
                                        : columns;
}

void record_pca(graph& g, const bundled_options& options) {
  const auto columns = option_names(options, "columns");
  pca_components(options);
  const auto x = g.data(complete_rows_slot).matrix(columns);
  const auto rows = count_rows(g, sum_of_all_sites(g));
  record_unit_check(x);
  g.label("column_sums", columns);
  const auto mean = g.sum("column_sums", total(x, {0})) / maximum(rows, 1);
  const auto centred = x - g.broadcast(mean);
  const auto covariance = g.sum("products", cross(centred, centred)) / maximum(rows - 1, 1);
  const auto spread = sqrt(abs(diagonal_of(covariance)));
  // A constant column deviates from its rounded mean by about 1e-16 of it, and is not scaled.
  const auto unit =
      option_flag(options, "scale") ? where(spread > 1e-13 * abs(mean), spread, 1) : spread * 0 + 1;
  const auto eigen = eigh(covariance / (unsqueeze(unit, 1) * unit));
  g.output("mean", mean);
  g.output("units", unit);
  g.output("variances", maximum(eigen.first, 0));
  g.output("directions", eigen.second);
}

void interpret_pca(const program_outputs& outputs, program_results& results) {
  if (!report_rows(outputs, results)) return;
  const auto columns = option_names(results.options, "columns");
  report_unit_check(columns, outputs, results);
  const auto p = columns.size();
  const auto mean = outputs.numbers("mean", p);
  const auto units = outputs.numbers("units", p);
  const auto variances = outputs.numbers("variances", p);
  const auto directions = outputs.numbers("directions", p * p);
  const double all = std::accumulate(variances.begin(), variances.end(), 0.0);
  result_table components{"components", {"component", "variance", "fraction", "cumulative"}};
  result_table loadings{"loadings", {"column", "mean", "scale"}};
  for (std::size_t j = 0; j < p; ++j) loadings.rows.push_back({columns[j], mean[j], units[j]});
  const auto count = pca_components(results.options);
  double so_far = 0;
  for (std::size_t i = 1; i <= count; ++i) {
    const auto name = "PC" + std::to_string(i);
    so_far += variances[p - i];
    components.rows.push_back({name, variances[p - i], variances[p - i] / all, so_far / all});
    loadings.columns.push_back(name);
    for (std::size_t j = 0; j < p; ++j) loadings.rows[j].emplace_back(directions[j * p + p - i]);
  }
  results.tables = {components, loadings};
}

}  // namespace

bundled_program pca_program() {
  return analysis_program<pca_program>(
      {"pca",
       "Principal component analysis",
       {columns_option(),
        {"components", "K", "The number of components to report. Default: all"},
        {"scale", "", "Divide each column by its standard deviation", "",
         option_description::use::flag}},
       nullptr,
       interpret_pca,
       record_pca});
}

}  // namespace starling::programs
