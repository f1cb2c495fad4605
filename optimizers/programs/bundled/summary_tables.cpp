#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <numeric>

#include "optimizers/core/data/typed_number.hpp"
#include "optimizers/programs/bundled/summary.hpp"
#include "optimizers/programs/statistics/distributions.hpp"

namespace starling::programs {

namespace {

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

/// An estimate with its lower and upper bound. NaN is unknown.
using bounded_number = std::array<double, 3>;

/// Interpolates within a bin. The first and last bin have no outer edge.
bounded_number histogram_quantile(const std::vector<double>& edges, std::span<const double> counts,
                                  double fraction) {
  double left = fraction * std::accumulate(counts.begin(), counts.end(), 0.0) - counts.front();
  if (left <= 0) return {NAN, NAN, edges.front()};
  for (std::size_t bin = 1; bin < edges.size(); left -= counts[bin++]) {
    if (left <= counts[bin])
      return {std::lerp(edges[bin - 1], edges[bin], left / counts[bin]), edges[bin - 1],
              edges[bin]};
  }
  return {NAN, edges.back(), NAN};
}

/// The search finds a value as a mean of equal ones, whose last digits are rounding.
double without_rounding_error(double x) {
  std::array<char, 32> digits{};
  if (x != std::floor(x))
    std::from_chars(digits.data(),
                    std::to_chars(digits.data(), digits.data() + digits.size(), x,
                                  std::chars_format::general, 12)
                        .ptr,
                    x);
  return x;
}

std::string short_number(double x, int digits = 4) {
  if (std::isnan(x)) return "?";
  return std::abs(x) >= 1000 ? number_text(std::round(x)) : optimizers::rounded_text(x, digits);
}

std::string range_text(double low, double high) {
  if (std::isnan(high)) return std::isnan(low) ? "withheld" : ">= " + short_number(low);
  if (std::isnan(low)) return "<= " + short_number(high);
  return low == high ? short_number(low) : short_number(low) + " to " + short_number(high);
}

class summary_tables {
 public:
  summary_tables(const summary_layout& layout, const program_outputs& outputs)
      : layout_(layout), outputs_(outputs) {
    for (const auto& group : layout.groups)
      paper.columns.push_back(layout.by.empty() ? group : layout.by + '=' + group);
    if (layout.breaks.size() + layout.ranked.size() > 0) {
      const std::array<std::string, 3> names{"lower_quartile", "median", "upper_quartile"};
      summary.columns.insert(summary.columns.end(), names.begin(), names.end());
      for (const auto& name : names)
        summary.columns.insert(summary.columns.end(), {name + "_min", name + "_max"});
    }
    for (group_ = 0; group_ < layout.groups.size() && outputs.has("group_rows"); ++group_) {
      const double rows = of_group("group_rows", 1)[0];
      write("rows", range_text(rows, rows));
    }
    for (const auto& column : layout.columns) {
      for (group_ = 0; group_ < layout.groups.size(); ++group_) add(column);
    }
  }

  result_table summary{"summary",
                       {"column", "group", "count", "missing", "mean", "standard_deviation"}};
  result_table histogram{"histogram",
                         {"column", "group", "bin", "count", "count_min", "count_max"}};
  result_table percentiles{"percentiles",
                           {"column", "group", "percent", "value", "value_min", "value_max"}};
  result_table paper{"table_one", {"characteristic"}};
  std::set<std::string> withheld;

 private:
  /// NaN if the program has no such output.
  std::span<const double> of_group(const std::string& name, std::size_t each) {
    auto& all = read_[name];
    const auto size = layout_.groups.size() * each;
    if (all.empty())
      all = outputs_.has(name) ? outputs_.numbers(name, size) : std::vector<double>(size, NAN);
    return std::span(all).subspan(group_ * each, each);
  }

  void write(const std::string& line, const std::string& text) {
    const auto at = lines_.emplace(line, lines_.size()).first->second;
    if (at == paper.rows.size()) paper.rows.emplace_back(paper.columns.size(), "0")[0] = line;
    paper.rows[at][group_ + 1] = text;
  }

  std::span<const double> counts_of(const std::string& column,
                                    const std::string& name = "histograms") {
    return of_group(outputs_.has(name) ? name : "histograms", layout_.bins)
        .subspan(layout_.first_bin.at(column), layout_.bins_of(column));
  }

  void add_bins(const std::string& column, double n) {
    for (std::size_t bin = 0; bin < layout_.bins_of(column); ++bin) {
      std::string label;
      if (layout_.levels.contains(column)) {
        label = layout_.levels.at(column)[bin];
      } else {
        const auto& edges = layout_.breaks.at(column);
        label = bin == 0              ? "< "
                : bin == edges.size() ? ">= "
                                      : number_text(edges[bin - 1]) + " to < ";
        label += number_text(edges[std::min(bin, edges.size() - 1)]);
      }
      const double count = counts_of(column)[bin], least = counts_of(column, "histograms_min")[bin],
                   most = counts_of(column, "histograms_max")[bin];
      histogram.rows.push_back({column, layout_.groups[group_], label, count, least, most});
      if (std::isnan(count)) withheld.insert(column);
      write((column + ": ").append(label),
            (least == 0 && std::isnan(most) ? "withheld" : range_text(least, most)) +
                (std::isfinite(count / n) ? " (" + short_number(100 * count / n, 3) + " %)" : ""));
    }
  }

  bounded_number quartile(const std::string& column, std::size_t which) {
    const auto& ranked = layout_.ranked;
    const auto at = static_cast<std::size_t>(std::ranges::find(ranked, column) - ranked.begin());
    if (!outputs_.has("quartiles"))
      return histogram_quantile(layout_.breaks.at(column), counts_of(column),
                                static_cast<double>(which + 1) / 4);
    const auto found = 3 + layout_.percentiles.size();
    const auto bound = [&](std::size_t part) {
      return without_rounding_error(
          of_group("quartiles", 2 * found * ranked.size())[part * ranked.size() + at]);
    };
    return {(bound(which) + bound(which + found)) / 2, bound(which), bound(which + found)};
  }

  void add(const std::string& column) {
    const auto& numeric = layout_.numeric;
    const auto at = static_cast<std::size_t>(std::ranges::find(numeric, column) - numeric.begin());
    const auto moment = [&](const char* name) {
      return at < numeric.size() ? of_group(name, numeric.size())[at] : std::nan("");
    };
    const double n = at < numeric.size()
                         ? moment("count")
                         : std::accumulate(counts_of(column).begin(), counts_of(column).end(), 0.0);
    const double average = n > 0 ? moment("mean") : std::nan(""),
                 deviation = n > 1 ? std::sqrt(moment("squares") / (n - 1)) : std::nan("");
    const double missing = of_group("group_rows", 1)[0] - n;
    const std::string absent = std::isnan(n) ? "withheld" : "-";
    if (std::isnan(n)) withheld.insert(column);
    std::vector<result_cell> row{column, layout_.groups[group_], n, missing, average, deviation};
    if (at < numeric.size())
      write(column + ", mean (SD)",
            std::isnan(average) ? absent
                                : short_number(average) + " (" + short_number(deviation, 3) + ')');
    if (layout_.breaks.contains(column) ||
        (outputs_.has("quartiles") && std::ranges::count(layout_.ranked, column) > 0)) {
      std::vector<std::string> texts;
      while (texts.size() < 3 && n > 0) {
        const auto found = quartile(column, texts.size());
        row.insert(row.end() - 2 * std::ssize(texts), found[0]);
        row.insert(row.end(), {found[1], found[2]});
        texts.push_back(range_text(found[1], found[2]));
      }
      write(column + ", median (quartiles)",
            texts.empty() ? absent : texts[1] + " (" + texts[0] + "; " + texts[2] + ')');
    }
    for (std::size_t i = 0; i < layout_.percentiles.size() && at < numeric.size(); ++i) {
      const auto found = n > 0 ? quartile(column, 3 + i) : bounded_number{NAN, NAN, NAN};
      percentiles.rows.push_back(
          {column, layout_.groups[group_], layout_.percentiles[i], found[0], found[1], found[2]});
    }
    row.resize(summary.columns.size(), std::nan(""));
    summary.rows.push_back(row);
    add_bins(column, n);
    if (missing != 0 && outputs_.has("group_rows"))
      write(column + ", missing", range_text(missing, missing));
  }

  const summary_layout& layout_;
  const program_outputs& outputs_;
  std::size_t group_ = 0;
  std::map<std::string, std::vector<double>> read_;
  std::map<std::string, std::size_t> lines_;
};

}  // namespace

void interpret_summary(const program_outputs& outputs, program_results& results) {
  const summary_layout layout(results.options);
  const bool is_private = wants_privacy(results.options);
  if (is_private) {
    layout.privacy(results.options).report(outputs, results);
  } else {
    auto totals = outputs;
    const auto rows = outputs.numbers("group_rows", layout.groups.size());
    totals.values.emplace("rows", make_tensor(element::float64, {},
                                              {std::accumulate(rows.begin(), rows.end(), 0.0)}));
    if (!report_rows(totals, results)) return;
  }
  const summary_tables tables(layout, outputs);
  report_unit_check(layout.numeric, outputs, results);
  for (const auto& column : tables.withheld)
    results.warnings.push_back("a site withholds small cells of '" + column +
                               "', and those that would reveal them");
  results.tables = {tables.summary};
  if (layout.bins > 0) results.tables.push_back(tables.histogram);
  if (!layout.percentiles.empty()) results.tables.push_back(tables.percentiles);
  if (layout.groups.size() == 2 && !layout.numeric.empty() && !is_private)
    results.tables.push_back(welch_tests(layout, tables.summary));
  results.tables.push_back(tables.paper);
}

}  // namespace starling::programs
