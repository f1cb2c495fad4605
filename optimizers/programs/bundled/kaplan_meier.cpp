#include "optimizers/programs/bundled/kaplan_meier.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"

// Survival curves on a public time grid. A time is rounded up to the next point of the grid, and a
// row that outlasts the grid is censored at its last point.
//
// Paper: Kaplan and Meier, "Nonparametric Estimation from Incomplete Observations", JASA 53, 1958.

namespace starling::programs {
namespace {

struct survival_layout {
  model_terms terms;
  std::vector<double> grid;
  std::string by;
  std::vector<std::string> groups{"all"};

  explicit survival_layout(const bundled_options& options)
      : terms(options, model_family::survival, false),
        grid(parse_grid("grid", option_text(options, "grid"))) {
    if (grid.front() < 0) throw std::invalid_argument("--grid: a time cannot be negative");
    const auto columns = terms.formula.predictors();
    if (columns.empty()) return;
    by = columns.front();
    if (columns.size() > 1 || !terms.formula.offsets.empty() || !terms.levels.contains(by)) {
      throw std::invalid_argument("--formula: expected 1 after ~, or one column with --levels");
    }
    groups = terms.levels.at(by);
    if (groups.size() > 100) throw std::invalid_argument("--levels: expected at most 100 groups");
  }
  /// The place of a count: censored rows, then events.
  [[nodiscard]] std::size_t cell(std::size_t group, std::size_t point) const {
    return 2 * (group * grid.size() + point);
  }
  [[nodiscard]] std::size_t cells() const { return cell(groups.size(), 0); }
};

program_file build_kaplan_meier(const bundled_options& options) {
  const survival_layout layout(options);
  return compile_for_tables(module("kaplan_meier", [&](graph& g) {
    model_frame frame(g, layout.terms);
    frame.count(sum_of_all_sites(g));
    const auto points = static_cast<double>(layout.grid.size());
    const auto point = count_edges(frame.response(), layout.grid, false);
    const auto event = cast((point < points) & (frame.event() > 0), element::int64);
    auto cell = 2 * minimum(point, points - 1) + event;
    if (!layout.by.empty()) cell = cell + frame.category(layout.by) * (2 * points);
    const auto ones = g.data(complete_rows_slot).ones();
    const auto counts = sum_by(ones, cell, static_cast<std::int64_t>(layout.cells()));
    g.output("counts", g.sum("censored_and_events", counts));
  }));
}

/// Appends one group's curve, with Greenwood's error and an interval for its logarithm, as in R.
/// Returns the median: the first point at which the curve is at most one half.
double append_survival_curve(const survival_layout& layout, std::size_t group,
                             const std::vector<double>& counts, double at_risk,
                             result_table& table) {
  const double none = std::nan("");
  const double critical = two_sided_critical_value(0.05, std::numeric_limits<double>::infinity());
  double survival = 1;
  double variance = 0;
  double median = none;
  for (std::size_t point = 0; point < layout.grid.size() && at_risk > 0; ++point) {
    const double censored = counts[layout.cell(group, point)];
    const double events = counts[layout.cell(group, point) + 1];
    survival *= (at_risk - events) / at_risk;
    variance += events < at_risk ? events / (at_risk * (at_risk - events)) : none;
    const double factor = std::exp(critical * std::sqrt(variance));
    table.rows.push_back({layout.groups[group], layout.grid[point], at_risk, events, censored,
                          survival, survival * std::sqrt(variance), survival / factor,
                          std::min(survival * factor, 1.0)});
    if (std::isnan(median) && survival <= 0.5 + 1e-12) median = layout.grid[point];
    at_risk -= events + censored;
  }
  return median;
}

struct log_rank_test {
  std::vector<double> observed;
  std::vector<double> expected;
  double statistic = 0;
  int degrees = 0;
};

log_rank_test log_rank(const survival_layout& layout, const std::vector<double>& counts,
                       std::vector<double> at_risk) {
  const auto k = at_risk.size();
  log_rank_test test{std::vector<double>(k), std::vector<double>(k)};
  std::vector<double> covariance(k * k);
  for (std::size_t point = 0; point < layout.grid.size(); ++point) {
    const double n = std::accumulate(at_risk.begin(), at_risk.end(), 0.0);
    double d = 0;
    for (std::size_t i = 0; i < k; ++i) d += counts[layout.cell(i, point) + 1];
    for (std::size_t i = 0; i < k && d > 0; ++i) {
      test.observed[i] += counts[layout.cell(i, point) + 1];
      test.expected[i] += d * at_risk[i] / n;
      const double weight = d * (n - d) / std::max(n - 1, 1.0) * at_risk[i] / n;
      covariance[i * k + i] += weight;
      for (std::size_t j = 0; j < k; ++j) covariance[i * k + j] -= weight * at_risk[j] / n;
    }
    for (std::size_t i = 0; i < k; ++i) {
      at_risk[i] -= counts[layout.cell(i, point)] + counts[layout.cell(i, point) + 1];
    }
  }
  // The covariance is singular, so the quadratic form is taken over the groups that add to its
  // rank, by elimination.
  std::vector<double> excess(k);
  for (std::size_t i = 0; i < k; ++i) excess[i] = test.observed[i] - test.expected[i];
  for (std::size_t i = 0; i < k; ++i) {
    const double pivot = covariance[i * k + i];
    if (pivot <= 1e-9 * test.expected[i]) continue;
    test.statistic += excess[i] * excess[i] / pivot;
    ++test.degrees;
    for (auto row = i + 1; row < k; ++row) {
      const double factor = covariance[row * k + i] / pivot;
      excess[row] -= factor * excess[i];
      for (auto j = i; j < k; ++j) covariance[row * k + j] -= factor * covariance[i * k + j];
    }
  }
  return test;
}

void interpret_kaplan_meier(const program_outputs& outputs, program_results& results) {
  const survival_layout layout(results.options);
  if (!report_model_rows(layout.terms, outputs, results)) return;
  auto counts = outputs.numbers("counts", layout.cells());
  std::vector<double> rows(layout.groups.size());
  for (std::size_t i = 0; i < counts.size(); ++i) {
    counts[i] = std::max(0.0, std::round(counts[i]));  // they may carry noise
    rows[i / layout.cell(1, 0)] += counts[i];
  }
  const auto test = log_rank(layout, counts, rows);
  result_table curves{"survival",
                      {"group", "time", "at_risk", "events", "censored", "survival",
                       "standard_error", "lower", "upper"}};
  result_table groups{"groups", {"group", "rows", "events", "expected", "median"}};
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const double median = append_survival_curve(layout, i, counts, rows[i], curves);
    groups.rows.push_back({layout.groups[i], rows[i], test.observed[i], test.expected[i], median});
    if (rows[i] == 0) results.warnings.push_back("no row is in the group " + layout.groups[i]);
  }
  results.tables = {curves, groups};
  if (test.degrees == 0) return;
  results.facts.emplace_back("log_rank", test.statistic);
  results.facts.emplace_back("degrees", static_cast<double>(test.degrees));
  results.facts.emplace_back("p_value", chi_squared_p(test.statistic, test.degrees));
}

/// The counts that a site with this table would send.
std::vector<std::size_t> local_survival_counts(const survival_layout& layout,
                                               const optimizers::column_table& table) {
  const auto& formula = layout.terms.formula;
  std::vector<optimizers::column_request> requests;
  for (const auto& name : {formula.response.column, formula.event, layout.by}) {
    if (!name.empty()) requests.push_back({name, option_values(layout.terms.levels, name)});
  }
  auto read = table.read(requests);
  if (!read) throw std::invalid_argument(optimizers::to_string(read.error()));
  optimizers::drop_incomplete_rows(*read);
  std::vector<std::size_t> counts(layout.cells());
  for (std::size_t row = 0; row < read->rows; ++row) {
    const auto& grid = layout.grid;
    const auto point = static_cast<std::size_t>(
        std::ranges::lower_bound(grid, read->columns[0][row]) - grid.begin());
    const auto group = layout.by.empty() ? 0 : static_cast<std::size_t>(read->columns[2][row]);
    const bool event = point < grid.size() && read->columns[1][row] != 0;
    ++counts[layout.cell(group, std::min(point, grid.size() - 1)) + (event ? 1 : 0)];
  }
  return counts;
}

}  // namespace

std::vector<double> propose_time_grid(const bundled_options& options,
                                      const std::vector<optimizers::column_table>& tables,
                                      std::size_t smallest_cell) {
  const survival_layout layout(options);
  // For each table, group and kind of count, in pairs: the rows before each point, and all.
  std::vector<std::vector<std::size_t>> before;
  for (const auto& table : tables) {
    const auto counts = local_survival_counts(layout, table);
    for (std::size_t series = 0; series < 2 * layout.groups.size(); ++series) {
      auto& sums = before.emplace_back(1, 0);
      for (std::size_t point = 0; point < layout.grid.size(); ++point) {
        sums.push_back(sums.back() + counts[layout.cell(series / 2, point) + series % 2]);
      }
    }
  }
  // The last interval also censors all later rows.
  const auto passes = [&](std::size_t begin, std::size_t end, bool is_last) {
    for (std::size_t i = 0; i < before.size(); ++i) {
      auto count = before[i][end] - before[i][begin];
      if (is_last && i % 2 == 0) {
        count += before[i].back() - before[i][end] + before[i + 1].back() - before[i + 1][end];
      }
      if (count > 0 && count < smallest_cell) return false;
    }
    return true;
  };
  std::vector<double> grid;
  std::size_t begin = 0;
  for (std::size_t end = 1; end <= layout.grid.size(); ++end) {
    if (!passes(begin, end, false) || !passes(end, end, true)) continue;
    grid.push_back(layout.grid[end - 1]);
    begin = end;
  }
  auto end = layout.grid.size();
  while (end > begin && !passes(begin, end, true)) --end;
  if (end > begin) grid.push_back(layout.grid[end - 1]);
  return grid;
}

bundled_program kaplan_meier_program() {
  return {"kaplan_meier",
          "Survival curves with the log-rank test",
          {formula_option(),
           {"grid", "GRID", "The times at which to count, as `365,730,1825` or `FIRST:LAST:STEP`",
            "", option_description::use::required},
           levels_option()},
          build_kaplan_meier,
          interpret_kaplan_meier};
}

}  // namespace starling::programs
