
#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <numeric>
#include <stdexcept>

#include "optimizers/programs/bundled/analysis.hpp"
#include "optimizers/programs/statistics/distributions.hpp"
#include "optimizers/programs/statistics/merged_bins.hpp"
#include "optimizers/programs/statistics/survival_counts.hpp"

// Survival curves on a public time grid. A time is rounded up to the next point of the grid, and a
// row that outlasts the grid is censored at its last point.
//
// Paper: Kaplan and Meier, "Nonparametric Estimation from Incomplete Observations", JASA 53, 1958.

namespace starling::programs {
namespace {

struct survival_layout {
  model_terms terms;
  std::vector<double> grid;  ///< Without the option, in steps that the sites agree on.
  std::string by;
  std::vector<std::string> groups{"all"};

  explicit survival_layout(const bundled_options& options)
      : terms(options, model_family::survival, false),
        grid(parse_grid("grid",
                        options.contains("grid") ? option_text(options, "grid") : "1:64:1")) {
    if (!terms.formula.start.empty() || !terms.formula.strata.empty())
      throw std::invalid_argument("--formula: start times and strata() are for cox");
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
};

/// A step with one significant digit, so that the grid reaches four standard deviations beyond the
/// mean.
value agreed_time_step(const value& time, const value& rows, double points) {
  auto& g = time.owner();
  const auto average = g.sum("time_sum", total(time)) / rows;
  const auto spread =
      sqrt(abs(g.sum("time_squares", total(time * time)) / rows - average * average));
  const auto least = maximum((average + 4 * spread) / points, 1e-9);
  const auto decade = pow(10, floor(log(least) / std::log(10)));
  return -floor(-least / decade) * decade;
}

/// A site's rows on the grid.
struct binned_times {
  value point;
  value series;  ///< As for `read_series`; negative where the group is withheld.
  value ones;
  value withheld;
  merged_bins bins;
};

binned_times bin_times(const survival_layout& layout, const bundled_options& options,
                       model_frame& frame, value time, const value& rows) {
  auto& g = time.owner();
  const auto points = static_cast<double>(layout.grid.size());
  if (!options.contains("grid")) {
    const auto step = agreed_time_step(time, rows, points);
    g.output("step", step);
    time = time / g.broadcast(step);
  }
  const auto point = count_edges(time, layout.grid, false);
  auto series = cast((point < points) & (frame.event() > 0), element::int64);
  if (!layout.by.empty()) series = series + 2 * frame.category(layout.by);
  const auto ones = g.data(complete_rows_slot).ones();
  const auto groups = std::ssize(layout.groups);
  // A group's rows may be known, so its events and its censored rows are withheld together.
  const auto withheld = max(reshape(small_groups(ones, series, 2 * groups), {groups, 2}), {1});
  series = where(gather(withheld, series / 2) > 0, -1, series);
  return {point, series, ones, withheld,
          merged_bins(minimum(point, points - 1), std::ssize(layout.grid), series, 2 * groups)};
}

value record_kaplan_meier_inexactness(graph& g, const bundled_options& options) {
  const survival_layout layout(options);
  model_frame frame(g, layout.terms);
  const auto rows = maximum(g.sum("all_rows", total(g.data(complete_rows_slot).ones())), 1);
  const auto own = bin_times(layout, options, frame, frame.response(), rows);
  return inexactness(total(own.withheld), own.bins.merged_rows());
}

void record_kaplan_meier(graph& g, const bundled_options& options) {
  const survival_layout layout(options);
  model_frame frame(g, layout.terms);
  const auto rows = maximum(frame.count(sum_of_all_sites(g), false), 1);
  const auto points = static_cast<double>(layout.grid.size());
  const auto time = frame.response();
  record_unit_check(unsqueeze(time, 1));
  const auto [point, series, ones, withheld, bins] = bin_times(layout, options, frame, time, rows);
  const auto groups = std::ssize(layout.groups);
  const auto output = [&](const char* name, const value& own) { g.output(name, g.sum(name, own)); };
  output("left_at_least", bins.cumulative(ones, bins.last));
  output("left_at_most", bins.cumulative(ones, bins.first));
  output("left_estimate", bins.spread());
  output("outlasting",
         sum_by(cast(coarsen(cast(point >= points), bins.block())[0] > 0), series / 2, groups));
  output("withheld", withheld);
}

/// `series` is twice the group for its censored rows, and one more for its events.
cumulative_count read_series(const survival_layout& layout, const program_outputs& outputs,
                             std::size_t series) {
  const auto points = layout.grid.size();
  const auto read = [&](const char* name) {
    const bool plain = outputs.has("counts");  // as files without merged intervals have them
    const auto all = outputs.numbers(plain ? "counts" : name, 2 * layout.groups.size() * points);
    std::vector<double> own(points);
    for (std::size_t i = 0; i < points; ++i)
      own[i] = all[plain ? 2 * (series / 2 * points + i) + series % 2 : series * points + i];
    if (plain) std::partial_sum(own.begin(), own.end(), own.begin());
    return own;
  };
  cumulative_count count{read("left_estimate"), read("left_at_least"), read("left_at_most")};
  for (std::size_t i = 0; i < points; ++i) {
    if (!(count.least[i] <= count.most[i]))
      throw std::invalid_argument("a site has sent impossible counts");
    count.estimate[i] = std::round(count.estimate[i] * 1e6) / 1e6;
  }
  return count;
}

/// Appends one group's curve, with Greenwood's error and an interval for its logarithm, as in R.
/// Returns the first point at which the curve is at most one half, and bounds on the true median.
std::array<double, 3> append_survival_curve(const std::string& group,
                                            const std::vector<double>& grid,
                                            const survival_counts& counts, result_table& table) {
  const double none = std::nan("");
  const double critical = two_sided_critical_value(0.05, std::numeric_limits<double>::infinity());
  const auto bounds = counts.bounds();
  double survival = 1, variance = 0;
  std::array median{none, 0.0, none};
  for (std::size_t point = 0; point < grid.size(); ++point) {
    const auto [low, high] = bounds[point];
    if (low > 0.5 + 1e-12) median[1] = grid[point];
    if (std::isnan(median[2]) && high < 0.5 - 1e-12) median[2] = grid[point];
    const double at_risk = counts.at_risk(point),
                 events = std::min(counts.events.within(point), at_risk);
    // The curve ends where follow-up may have ended.
    const bool all_gone =
        point > 0 && counts.outlasting == 0 &&
        counts.events.most[point - 1] + counts.censored.most[point - 1] >= counts.rows();
    if (at_risk < 1e-6 || all_gone) continue;
    survival *= (at_risk - events) / at_risk;
    variance += events < at_risk ? events / (at_risk * (at_risk - events)) : none;
    const double factor = std::exp(critical * std::sqrt(variance));
    const auto exactly = [&](const cumulative_count& of) {
      return of.is_known(point) && of.is_known(point + 1) ? of.within(point) : none;
    };
    const auto remaining = [&](const auto& died, const auto& left) {
      return counts.rows() - (point > 0 ? died[point - 1] + left[point - 1] : 0);
    };
    table.rows.push_back(
        {group, grid[point],
         counts.events.is_known(point) && counts.censored.is_known(point) ? at_risk : none,
         exactly(counts.events), exactly(counts.censored), survival, survival * std::sqrt(variance),
         survival / factor, std::min(survival * factor, 1.0), low, high,
         remaining(counts.events.most, counts.censored.most),
         remaining(counts.events.least, counts.censored.least)});
    if (std::isnan(median[0]) && survival <= 0.5 + 1e-12) median[0] = grid[point];
  }
  return median;
}

/// Adds the exact curves on the points at which no site has merged intervals, unless that is all of
/// them.
void report_common_grid(const survival_layout& layout, const std::vector<survival_counts>& groups,
                        program_results& results) {
  std::vector<std::size_t> points;
  std::vector<double> grid;
  for (std::size_t i = 0; i < layout.grid.size(); ++i) {
    if (!std::ranges::all_of(groups, [&](const auto& one) {
          return one.events.is_known(i + 1) && one.censored.is_known(i + 1);
        }))
      continue;
    points.push_back(i);
    grid.push_back(layout.grid[i]);
  }
  if (grid.size() == layout.grid.size()) return;
  results.warnings.emplace_back(
      "sites have merged intervals with few rows, so the curves and the log-rank test are "
      "approximate; the bounds in brackets hold for the rows that are counted");
  result_table common{"common_grid", results.tables[0].columns};
  for (std::size_t i = 0; i < groups.size(); ++i)
    append_survival_curve(layout.groups[i], grid, groups[i].only_at(points), common);
  if (grid.size() > 1) results.tables.push_back(common);
}

void interpret_kaplan_meier(const program_outputs& outputs, program_results& results) {
  survival_layout layout(results.options);
  if (!report_model_rows(layout.terms, outputs, results)) return;
  report_unit_check({layout.terms.formula.response.column}, outputs, results);
  for (auto& time : layout.grid) {
    if (outputs.has("step")) time = std::round(time * outputs.number("step") * 1e9) / 1e9;
  }
  const auto by_group = [&](const char* name) {
    return outputs.has(name) ? outputs.numbers(name, layout.groups.size())
                             : std::vector<double>(layout.groups.size());
  };
  std::vector<survival_counts> counts;
  result_table curves{
      "survival",
      {"group", "time", "at_risk", "events", "censored", "survival", "standard_error", "lower",
       "upper", "survival_min", "survival_max", "at_risk_min", "at_risk_max"}};
  result_table groups{"groups",
                      {"group", "rows", "events", "expected", "median", "median_min", "median_max",
                       "sites_left_out"}};
  for (std::size_t i = 0; i < layout.groups.size(); ++i)
    counts.push_back({read_series(layout, outputs, 2 * i), read_series(layout, outputs, 2 * i + 1),
                      by_group("outlasting")[i]});
  const auto test = log_rank(counts);
  double outlasting = 0;
  for (std::size_t i = 0; i < counts.size(); ++i) {
    const auto& name = layout.groups[i];
    auto median = append_survival_curve(name, layout.grid, counts[i], curves);
    if (median[1] < median[0] / 2) {
      results.warnings.push_back(
          "the intervals are too wide for a median of the group " + name +
          ", and can overstate survival; use a finer --grid if the sites have enough rows");
      median[0] = std::nan("");
    }
    const double withheld = by_group("withheld")[i];
    groups.rows.push_back({name, counts[i].rows(), counts[i].events.most.back(), test.expected[i],
                           median[0], median[1], median[2], withheld});
    if (withheld > 0)
      results.warnings.push_back("the curve of the group " + name + " LEAVES OUT " +
                                 number_text(withheld) +
                                 " of the sites, for too few events or censored rows");
    if (counts[i].rows() == 0 && withheld == 0)
      results.warnings.push_back("no row is in the group " + name);
    outlasting += counts[i].outlasting;
  }
  if (outlasting > 0 ||
      (!outputs.has("step") && counts[0].censored.within(layout.grid.size() - 1) > 0))
    results.warnings.push_back(
        "the grid cuts follow-up at " + number_text(layout.grid.back()) +
        ": later events are not counted" +
        (outlasting > 0 ? ", and at least " + number_text(outlasting) + " rows last longer" : ""));
  results.tables = {curves, groups};
  report_common_grid(layout, counts, results);
  if (test.degrees == 0) return;
  results.facts.emplace_back("log_rank", test.statistic);
  results.facts.emplace_back("degrees", static_cast<double>(test.degrees));
  results.facts.emplace_back("p_value", chi_squared_p(test.statistic, test.degrees));
}

}  // namespace

bundled_program kaplan_meier_program() {
  return analysis_program<kaplan_meier_program>(
      {"kaplan_meier",
       "Survival curves with the log-rank test",
       {formula_option(),
        {"grid", "GRID",
         "The times at which to count, as `365,730,1825` or `FIRST:LAST:STEP`. Default: the sites "
         "agree on one"},
        levels_option()},
       nullptr,
       interpret_kaplan_meier,
       record_kaplan_meier,
       record_kaplan_meier_inexactness});
}

}  // namespace starling::programs
