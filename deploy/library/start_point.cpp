#include "deploy/library/start_point.hpp"

#include <algorithm>

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/search/best_point.hpp"

namespace starling::deploy {

namespace {

/// By name and value, because variables and their choices may have been edited since.
double coordinate_in(const search_outcome& earlier, const objective::variable& one) {
  if (one.kind == objective::variable_kind::fixed) return optimizers::fixed_coordinate(one);
  const auto same = std::ranges::find(earlier.point, one.name, &search_outcome::coordinate::name);
  if (same == earlier.point.end()) {
    throw invalid_swarm("--start-from", "its point has no variable " + one.name +
                                            "\nhint: give the whole point as objective.start");
  }
  for (std::size_t i = 0; i < one.values.size(); ++i) {
    const auto index = static_cast<double>(i);
    if (optimizers::value_of(one, index) == same->value) return index;
  }
  if (one.kind != objective::variable_kind::categorical) {
    if (const auto* number = std::get_if<double>(&same->value)) return *number;
    if (const auto* whole = std::get_if<std::int64_t>(&same->value))
      return static_cast<double>(*whole);
  }
  throw invalid_swarm("--start-from", "its point has " + one.name + " = " +
                                          value_text(same->value) +
                                          " (accepted: " + optimizers::range_text(one) + ')');
}

}  // namespace

std::vector<double> start_point_in(const std::filesystem::path& run_directory, bool takes_model,
                                   std::span<const objective::variable> variables) {
  const auto earlier = read_run_directory(run_directory);
  if (!earlier || earlier->result.model.empty() || (earlier->result.held_out && !takes_model)) {
    throw invalid_swarm("--start-from",
                        (earlier ? run_directory.string() + " holds no point" : earlier.error()) +
                            " (accepted for a search: the run folder of an earlier one; "
                            "objective.start takes the numbers)");
  }
  if (const auto& found = earlier->result.search; found && !variables.empty()) {
    std::vector<double> named;
    for (const auto& one : variables) named.push_back(coordinate_in(*found, one));
    return named;
  }
  const auto& point = earlier->result.model;
  if (point.precision() == messages::precision::float64)
    return {point.doubles().begin(), point.doubles().end()};
  return {point.values().begin(), point.values().end()};
}

}  // namespace starling::deploy
