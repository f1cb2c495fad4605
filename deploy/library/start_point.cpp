#include "deploy/library/start_point.hpp"

#include "actors/core/plan/plug_ins.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

std::vector<double> start_point_in(const std::filesystem::path& run_directory, bool takes_model) {
  const auto earlier = read_run_directory(run_directory);
  if (!earlier || earlier->result.model.empty() || (earlier->result.held_out && !takes_model)) {
    throw invalid_swarm("--start-from",
                        (earlier ? run_directory.string() + " holds no point" : earlier.error()) +
                            " (accepted for a search: the run folder of an earlier one; "
                            "objective.start takes the numbers)");
  }
  const auto& point = earlier->result.model;
  if (point.precision() == messages::precision::float64)
    return {point.doubles().begin(), point.doubles().end()};
  return {point.values().begin(), point.values().end()};
}

}  // namespace starling::deploy
