#include "deploy/experiments/sweep/sweep_results.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <numeric>

#include "deploy/report/figures/figures.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "messages/text/csv_field.hpp"

namespace starling::deploy {

namespace {

constexpr const char* validation_figure = "validation_loss";

double sort_key(const sweep_run& run, bool by_validation) {
  const double loss = ranking_loss(run, by_validation);
  return std::isnan(loss) ? std::numeric_limits<double>::infinity() : loss;
}

/// Shortest text that reads back as the same number.
std::string number_cell(double value) {
  if (!std::isfinite(value)) return "";
  std::array<char, 32> buffer{};
  return {buffer.data(), std::to_chars(buffer.data(), buffer.data() + buffer.size(), value).ptr};
}

/// A run that ended before its time says how; one that did not, nothing.
std::string remark(const sweep_run& run) {
  if (run.succeeded()) return "";
  if (!run.why.empty()) return run.why;
  return run.found ? std::string(to_string(run.found->result.stopped_by)) : "did not run";
}

}  // namespace

figure_names figure_names_of(const run_result& result) {
  return result.reinforcement ? figure_names{"return", "Return", "success", true} : figure_names{};
}

figure_names figure_names_of(const sweep& s) {
  for (const auto& run : s.runs) {
    if (run.found) return figure_names_of(run.found->result);
  }
  return {};
}

bool has_validation(const sweep& s) {
  const auto validates = [](const sweep_run& run) {
    return run.found && run.found->result.metrics.contains(validation_figure);
  };
  return std::ranges::any_of(s.runs, validates) &&
         std::ranges::all_of(
             s.runs, [&](const sweep_run& run) { return validates(run) || !run.succeeded(); });
}

double ranking_loss(const sweep_run& run, bool by_validation) {
  if (!run.found) return std::nan("");
  const auto& result = run.found->result;
  if (!by_validation) return result.loss;
  const auto found = result.metrics.find(validation_figure);
  return found != result.metrics.end() ? found->second : std::nan("");
}

std::vector<std::size_t> best_first(const sweep& s) {
  const bool by_validation = has_validation(s);
  std::vector<std::size_t> order(s.runs.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    return std::pair(!s.runs[i].found, sort_key(s.runs[i], by_validation));
  });
  return order;
}

std::string sweep_table(const sweep& s) {
  const std::string none = "–";
  const bool remarks = std::ranges::any_of(s.runs, [](const auto& r) { return !r.succeeded(); });
  std::vector<std::vector<std::string>> rows{short_names(s.over)};
  const auto figures = figure_names_of(s);
  const bool by_validation = has_validation(s);
  if (by_validation) rows[0].emplace_back("validation loss");
  rows[0].insert(rows[0].end(), {figures.loss, figures.accuracy, "rounds", "time"});
  if (remarks) rows[0].emplace_back("remark");
  for (const auto i : best_first(s)) {
    const auto& run = s.runs[i];
    auto row = run.values;
    const auto shown = [&](measure unit, auto figure) {
      row.push_back(run.found ? describe(unit, figure(run.found->result)) : none);
    };
    if (by_validation)
      shown(measure::real, [&](const run_result&) { return ranking_loss(run, true); });
    shown(measure::real, [&](const run_result& r) { return figures.shown(r.loss); });
    shown(measure::fraction, [](const run_result& r) { return r.accuracy; });
    row.push_back(run.found ? grouped(run.found->result.rounds) : none);
    shown(measure::seconds, [](const run_result& r) { return r.seconds; });
    if (remarks) row.push_back(remark(run));
    rows.push_back(std::move(row));
  }
  return text_table(rows) + (s.privacy.empty() ? "" : '\n' + s.privacy + '\n');
}

std::string sweep_csv(const sweep& s) {
  std::string text = "folder";
  for (const auto& one : s.over) text += ',' + messages::csv_field(one.key);
  text += ",loss,accuracy,accuracy_min,rounds,best_round,stopped_by,seconds";
  const bool by_validation = has_validation(s);
  text += by_validation ? ",validation_loss\n" : "\n";
  for (const auto i : best_first(s)) {
    const auto& run = s.runs[i];
    text += messages::csv_field(run.folder);
    for (const auto& value : run.values) text += ',' + messages::csv_field(value);
    if (!run.found) {
      text += by_validation ? ",,,,,,,,\n" : ",,,,,,,\n";
      continue;
    }
    const auto& r = run.found->result;
    text += ',' + number_cell(r.loss) + ',' + number_cell(r.accuracy) + ',' +
            number_cell(r.accuracy_min) + ',' + std::to_string(r.rounds) + ',' +
            (r.best_round > 0 ? std::to_string(r.best_round) : std::string()) + ',' +
            std::string(to_string(r.stopped_by)) + ',' + number_cell(r.seconds);
    text += by_validation ? ',' + number_cell(ranking_loss(run, true)) + '\n' : "\n";
  }
  return text;
}

}  // namespace starling::deploy
