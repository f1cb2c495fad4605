#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <span>
#include <stdexcept>

#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/model_frame.hpp"

// Each column with all the values that it has. Squares are taken around the pooled mean in a second
// round, because the one-pass formula loses the variance of a column with a large mean.

namespace starling::programs {
namespace {

struct summary_layout {
  std::string by;
  std::vector<std::string> groups{"all"};
  declared_levels levels;
  std::map<std::string, std::vector<double>> breaks;
  std::vector<std::string> numeric;
  std::vector<std::string> columns;
  std::map<std::string, std::size_t> first_bin;  ///< Of each column that has bins, within a group.
  std::size_t bins = 0;

  explicit summary_layout(const bundled_options& options)
      : by(option_text(options, "by")), columns(option_names(options, "columns")) {
    auto used = columns;
    if (!by.empty()) used.push_back(by);
    levels = option_levels(options, used);
    if (!by.empty() && !levels.contains(by)) {
      throw std::invalid_argument("--by needs the categories: add --levels " + by + "=a,b");
    }
    if (!by.empty()) groups = levels.at(by);
    for (const auto& column : columns) {
      if (!levels.contains(column)) numeric.push_back(column);
    }
    breaks = option_breaks(options, numeric);
    for (const auto& column : columns) {
      if (bins_of(column) > 0) first_bin[column] = bins;
      bins += bins_of(column);
    }
  }
  [[nodiscard]] std::size_t bins_of(const std::string& column) const {
    if (levels.contains(column)) return levels.at(column).size();
    return breaks.contains(column) ? breaks.at(column).size() + 1 : 0;
  }
};

void record_summary_moments(const summary_layout& layout, const table_slot& table,
                            const value& group) {
  auto& g = table.owner();
  values columns;
  for (const auto& name : layout.numeric) {
    columns.push_back(unsqueeze(table.column(name, table_slot::missing::keep), 1));
  }
  const auto x = concat(columns, 1);
  const auto missing = is_nan(x);
  const auto by_group = [&](const std::string& name, const value& rows) {
    return g.sum(name, sum_by(where(missing, 0, rows), group, std::ssize(layout.groups)));
  };
  const auto count = by_group("counts", cast(!missing));
  const auto mean = by_group("sums", x) / maximum(count, 1);
  const auto deviation = x - gather(g.broadcast(mean), maximum(group, 0));
  g.output("count", count);
  g.output("mean", mean);
  g.output("squares", by_group("squared_deviations", deviation * deviation));
}

void record_summary_bins(const summary_layout& layout, const table_slot& table,
                         const value& group) {
  const auto keep = table_slot::missing::keep;
  values cells;
  for (const auto& [name, first] : layout.first_bin) {
    value bin;
    if (layout.levels.contains(name)) {
      bin = table.category(name, layout.levels.at(name), keep);
    } else {
      const auto x = table.column(name, keep);
      bin = where(is_nan(x), -1, count_edges(x, layout.breaks.at(name), true));
    }
    const auto cell = group * static_cast<double>(layout.bins) + bin + static_cast<double>(first);
    cells.push_back(unsqueeze(where(minimum(bin, group) < 0, -1, cell), 1));
  }
  const auto size = static_cast<std::int64_t>(layout.groups.size() * layout.bins);
  auto& g = table.owner();
  g.output("histograms", g.sum("histograms", sum_by(table.ones(), concat(cells, 1), size)));
}

program_file build_summary(const bundled_options& options) {
  const summary_layout layout(options);
  const module summary("summary", [&](graph& g) {
    const auto table = g.data(complete_rows_slot);
    const auto ones = table.ones();
    const auto group = layout.by.empty()
                           ? cast(ones, element::int64) * 0
                           : table.category(layout.by, layout.groups, table_slot::missing::keep);
    g.output("all_rows", g.sum("all_rows", total(ones)));
    g.output("group_rows", g.sum("group_rows", sum_by(ones, group, std::ssize(layout.groups))));
    if (!layout.numeric.empty()) record_summary_moments(layout, table, group);
    if (layout.bins > 0) record_summary_bins(layout, table, group);
  });
  return compile_for_tables(summary, {complete_rows_slot});
}

/// Interpolates within a bin. NaN in the first and last bin, which have no outer edge.
double histogram_quantile(const std::vector<double>& edges, std::span<const double> counts,
                          double fraction) {
  double left = fraction * std::accumulate(counts.begin(), counts.end(), 0.0) - counts.front();
  for (std::size_t bin = 1; bin < edges.size() && left > 0; left -= counts[bin++]) {
    if (left <= counts[bin]) return std::lerp(edges[bin - 1], edges[bin], left / counts[bin]);
  }
  return std::nan("");
}

void append_histogram_rows(const summary_layout& layout, const std::string& column,
                           const std::string& group, std::span<const double> counts,
                           result_table& table) {
  for (std::size_t bin = 0; bin < counts.size(); ++bin) {
    std::string label;
    if (layout.levels.contains(column)) {
      label = layout.levels.at(column)[bin];
    } else {
      const auto& edges = layout.breaks.at(column);
      label = bin == 0              ? "< "
              : bin == edges.size() ? ">= "
                                    : number_text(edges[bin - 1]) + " to < ";
      label += number_text(edges[std::min(bin, edges.size() - 1)]);
    }
    table.rows.push_back({column, group, label, counts[bin]});
  }
}

/// Welch's test of each numeric column between two groups, whose rows alternate in `summary`.
result_table welch_tests(const summary_layout& layout, const result_table& summary) {
  const auto n = summary.numbers("count");
  const auto mean = summary.numbers("mean");
  const auto deviation = summary.numbers("standard_deviation");
  result_table tests{"t_tests", {"column", "difference", "statistic", "degrees", "p_value"}};
  for (std::size_t i = 0; i < n.size(); i += 2) {
    if (layout.levels.contains(layout.columns[i / 2])) continue;
    const double a = deviation[i] * deviation[i] / n[i];
    const double b = deviation[i + 1] * deviation[i + 1] / n[i + 1];
    const double t = (mean[i + 1] - mean[i]) / std::sqrt(a + b);
    const double degrees = (a + b) * (a + b) / (a * a / (n[i] - 1) + b * b / (n[i + 1] - 1));
    tests.rows.push_back(
        {layout.columns[i / 2], mean[i + 1] - mean[i], t, degrees, two_sided_p(t, degrees)});
  }
  return tests;
}

void interpret_summary(const program_outputs& outputs, program_results& results) {
  const summary_layout layout(results.options);
  const auto groups = layout.groups.size();
  const auto read = [&](const char* name, std::size_t each) {
    return each == 0 ? std::vector<double>() : outputs.numbers(name, groups * each);
  };
  const auto rows = read("group_rows", 1);
  const auto count = read("count", layout.numeric.size());
  const auto mean = read("mean", layout.numeric.size());
  const auto squares = read("squares", layout.numeric.size());
  const auto bins = read("histograms", layout.bins);
  auto totals = outputs;
  totals.values["rows"] =
      make_tensor(element::float64, {}, {std::accumulate(rows.begin(), rows.end(), 0.0)});
  if (!report_rows(totals, results)) return;
  result_table summary{"summary",
                       {"column", "group", "count", "missing", "mean", "standard_deviation"}};
  if (!layout.breaks.empty()) {
    summary.columns.insert(summary.columns.end(), {"lower_quartile", "median", "upper_quartile"});
  }
  result_table histogram{"histogram", {"column", "group", "bin", "count"}};
  const double none = std::nan("");
  std::size_t number = 0;
  for (const auto& column : layout.columns) {
    const bool numeric = !layout.levels.contains(column);
    for (std::size_t group = 0; group < groups; ++group) {
      std::span<const double> own;
      if (const auto size = layout.bins_of(column); size > 0) {
        own = std::span(bins).subspan(group * layout.bins + layout.first_bin.at(column), size);
      }
      append_histogram_rows(layout, column, layout.groups[group], own, histogram);
      const auto at = group * layout.numeric.size() + number;
      const double n = numeric ? count[at] : std::accumulate(own.begin(), own.end(), 0.0);
      summary.rows.push_back({column, layout.groups[group], n, rows[group] - n,
                              numeric && n > 0 ? mean[at] : none,
                              numeric && n > 1 ? std::sqrt(squares[at] / (n - 1)) : none});
      for (double fraction = 0.25; summary.rows.back().size() < summary.columns.size();) {
        const bool binned = layout.breaks.contains(column);
        summary.rows.back().emplace_back(
            binned ? histogram_quantile(layout.breaks.at(column), own, fraction) : none);
        fraction += 0.25;
      }
    }
    if (numeric) ++number;
  }
  results.tables = {summary};
  if (layout.bins > 0) results.tables.push_back(histogram);
  if (groups == 2 && number > 0) results.tables.push_back(welch_tests(layout, summary));
}

}  // namespace

bundled_program summary_program() {
  return {"summary",
          "Counts, missing values, means, standard deviations, histograms, quartiles and t-tests",
          {columns_option(),
           levels_option(),
           breaks_option(),
           {"by", "COLUMN", "Summarise each category of this column. Two get Welch's t-test"}},
          build_summary,
          interpret_summary};
}

}  // namespace starling::programs
