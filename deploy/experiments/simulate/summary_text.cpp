#include "deploy/experiments/simulate/summary_text.hpp"

#include <iomanip>
#include <sstream>

#include "actors/jobs/format/json_text.hpp"

namespace starling::deploy {

namespace {

/// A label, then the items in lines of at most 100 columns.
std::string labelled_list(const std::string& label, const std::vector<std::string>& items) {
  constexpr std::size_t indent = 12;
  constexpr std::size_t columns = 100;
  if (items.empty()) return {};
  std::string text = label + std::string(indent - label.size(), ' ') + items.front();
  std::size_t column = text.size();
  for (std::size_t i = 1; i < items.size(); ++i) {
    const bool fits = column + items[i].size() + 3 <= columns;
    text.append(fits ? ", " : ",\n").append(fits ? 0 : indent, ' ').append(items[i]);
    column = (fits ? column + 2 : indent) + items[i].size();
  }
  return text + '\n';
}

std::string labelled_counts(const std::string& label, const actors::name_counts& counts) {
  std::vector<std::string> items;
  for (const auto& [name, count] : counts) items.push_back(name + ' ' + std::to_string(count));
  return labelled_list(label, items);
}

actors::json_value failure_json(const actors::seed_report& report) {
  auto violations = actors::json_value::array();
  for (const auto& one : report.checks.violations) {
    violations.push_back({{"invariant", to_string(one.which)}, {"detail", one.detail}});
  }
  return {{"seed", report.seed},
          {"topology", report.topology},
          {"features", report.features},
          {"faults", report.faults},
          {"violations", violations}};
}

}  // namespace

std::string seed_text(const actors::seed_report& report) {
  const auto seed = std::to_string(report.seed);
  std::string text = "seed " + seed + (report.failed() ? " FAILED\n" : " passed\n");
  for (const auto& one : report.checks.violations) {
    text.append("  ").append(to_string(one.which)).append(": ").append(one.detail).append("\n");
  }
  if (!report.topology.empty()) text += labelled_list("  topology", {report.topology});
  text += labelled_list("  features", report.features) + labelled_list("  faults", report.faults);
  if (!report.trace.empty()) text += labelled_list("  trace", {report.trace});
  if (report.failed())
    text += labelled_list("  to repeat", {"starling simulate --seed " + seed +
                                          (report.topology == "pipelines" ? " --pipelines"
                                           : report.topology == "search"  ? " --searches"
                                                                          : "")});
  return text + '\n';
}

std::string summary_text(const actors::simulation_summary& summary) {
  std::ostringstream out;
  out << labelled_counts("topologies", summary.topologies)
      << labelled_counts("features", summary.features) << labelled_counts("faults", summary.faults)
      << labelled_counts("outcomes", summary.outcomes)
      << labelled_counts("redrawn", summary.redraws) << '\n';
  const auto row = [&](std::string_view name, const auto& seeds, const auto& checks,
                       const auto& failed) {
    out << std::left << std::setw(20) << name << std::right << std::setw(10) << seeds
        << std::setw(13) << checks << std::setw(8) << failed << '\n';
  };
  row("invariant", "seeds", "checks", "failed");
  for (std::size_t i = 0; i < summary.invariants.size(); ++i) {
    const auto& one = summary.invariants[i];
    row(actors::invariant_names[i], one.seeds, one.checks, one.failed);
  }
  out << '\n'
      << summary.seeds << (summary.seeds == 1 ? " seed, " : " seeds, ") << summary.failed
      << " failed\n";
  return out.str();
}

std::string summary_json(const actors::simulation_summary& summary, std::uint64_t first_seed,
                         const std::string& trace) {
  actors::json_value out{{"first_seed", first_seed},     {"seeds", summary.seeds},
                         {"failed", summary.failed},     {"topologies", summary.topologies},
                         {"features", summary.features}, {"faults", summary.faults},
                         {"outcomes", summary.outcomes}, {"redrawn", summary.redraws}};
  for (std::size_t i = 0; i < summary.invariants.size(); ++i) {
    const auto& one = summary.invariants[i];
    out["invariants"][std::string(actors::invariant_names[i])] = {
        {"seeds", one.seeds}, {"checks", one.checks}, {"failed", one.failed}};
  }
  auto& failures = out["failures"] = actors::json_value::array();
  for (const auto& report : summary.failures) failures.push_back(failure_json(report));
  if (!trace.empty()) out["trace"] = trace;
  return actors::as_text(out) + '\n';
}

}  // namespace starling::deploy
