#include "deploy/report/search/best_point.hpp"

#include <algorithm>
#include <cmath>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/page/markup.hpp"
#include "deploy/report/page/plots.hpp"

namespace starling::deploy {

namespace {

std::string point_row(const std::string& name, const std::string& value, const std::string& note) {
  return "<tr><td>" + escaped(printable(name)) + "</td><td><b>" + escaped(printable(value)) +
         "</b></td><td>" + escaped(printable(note)) + "</td></tr>";
}

std::string best_point_sentence(const run_result& result, std::size_t left_out) {
  const auto* found = result.search.get();
  std::string text = found != nullptr && !found->is_feasible ? "It does not meet the constraints."
                     : std::isfinite(result.loss)
                         ? "Its value is " + optimizers::shortest_text(result.loss) + '.'
                         : "";
  if (found != nullptr && found->best_evaluation > 0)
    text += " It is evaluation " + grouped(found->best_evaluation) + " in evaluations.csv.";
  return left_out == 0 ? text
                       : text + " run.json has its " + grouped(left_out) + " further coordinates.";
}

/// The best value against the calls, also those before a resume; empty where they are not known.
std::string improvements_figure(const search_outcome& found) {
  constexpr std::uint64_t points_max = 400;
  if (found.improvements.empty()) return {};
  const auto last = std::max(found.counts.evaluations, found.improvements.back().evaluation);
  const auto first = std::min(found.improvements.front().evaluation, last);
  const auto step = (last - first) / points_max + 1;
  line_plot plot;
  plot.name = "Best value over evaluations";
  plot.x.step = static_cast<double>(step);
  plot.x.title = "evaluations";
  plot.x.unit = measure::count;
  plot.x.regular = false;
  plot.y = {.unit = measure::real, .may_be_log = true};
  series best{"best", "accent", {}};
  auto next = found.improvements.begin();
  for (auto calls = first;; calls += std::min(step, last - calls)) {
    while (next != found.improvements.end() && next->evaluation <= calls) ++next;
    plot.x.at.push_back(static_cast<double>(calls));
    plot.x.names.push_back(grouped(calls) + " evaluations");
    best.values.push_back(std::prev(next)->value);
    if (calls == last) break;
  }
  plot.lines = {std::move(best)};
  return figure_block("Convergence",
                      "The best feasible value so far, against all calls of the objective.", "",
                      draw(plot));
}

}  // namespace

std::string value_text(const optimizers::variable_value& value) {
  if (const auto* number = std::get_if<double>(&value)) return optimizers::shortest_text(*number);
  if (const auto* whole = std::get_if<std::int64_t>(&value)) return std::to_string(*whole);
  return std::get<std::string>(value);
}

std::string evaluations_text(const search_counts& counts) {
  return grouped(counts.evaluations) + (counts.budget > 0 ? " of " + grouped(counts.budget) : "") +
         (counts.failed > 0 ? ", " + grouped(counts.failed) + " failed" : "") +
         (counts.checks > 0 ? ", " + grouped(counts.checks) + " checks" : "");
}

std::string best_point_figure(const run_result& result) {
  constexpr std::size_t rows_max = 40;
  if (result.model.empty() || result.model.precision() != messages::precision::float64) return {};
  const auto* found = result.search.get();
  const auto size = found != nullptr ? found->point.size() : result.model.size();
  const auto shown = std::min(size, rows_max);
  std::string rows;
  for (std::size_t i = 0; i < shown; ++i) {
    rows += found != nullptr
                ? point_row(found->point[i].name, value_text(found->point[i].value),
                            found->point[i].range)
                : point_row('x' + std::to_string(i), value_text(result.model.doubles()[i]), "");
  }
  for (std::size_t i = 0; found != nullptr && i < found->constraints.size(); ++i) {
    const auto& one = found->constraints[i];
    rows += point_row(one.name, value_text(one.value),
                      one.value <= 0 ? "constraint, met" : "constraint, not met");
  }
  return "<style>table.audit.point { width: auto; } table.audit.point th, table.audit.point td { "
         "text-align: left; padding-right: 32px; }</style>"
         "<div class=\"plots\" style=\"margin-bottom: 14px\"><figure><figcaption><h2>Best "
         "point</h2><p>" +
         escaped(best_point_sentence(result, size - shown)) +
         "</p></figcaption><div class=\"scroll\"><table class=\"audit "
         "point\"><thead><tr><th>Name</th>"
         "<th>Value</th><th>" +
         (found != nullptr ? "Range" : "") + "</th></tr></thead><tbody>" + rows +
         "</tbody></table></div></figure>" + (found != nullptr ? improvements_figure(*found) : "") +
         "</div>\n";
}

}  // namespace starling::deploy
