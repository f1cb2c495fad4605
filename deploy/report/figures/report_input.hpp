#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/reports/run_result.hpp"
#include "deploy/report/figures/objective_json.hpp"
#include "optimizers/core/models/model.hpp"

namespace starling::optimizers {
struct table_summary;
}  // namespace starling::optimizers

namespace starling::deploy {

using optimizers::parameter_block;

/// All that a run directory is made of.
struct report_input {
  run_result result;
  std::string configuration;  ///< Effective values, as YAML.
  std::string topology;       ///< {"kind","nodes","aggregators","edges","directed"}, JSON.
  std::optional<recorded_objective> objective;  ///< Where particles look for its least value.
  std::vector<parameter_block> layout;          ///< Of the model; may be empty.
  std::map<std::string, std::string> inputs;    ///< What the model's file says of them.
  std::vector<std::size_t> examples{};  ///< By node: how many it has learned from; may be empty.
  /// What is wrong with the outcome and what to do, in one sentence or two; empty: nothing.
  std::string diagnosis{};
  /// More files that belong to the model, by name.
  std::map<std::string, std::string> beside_model{};
  /// Draws the page of release 9fc7fca9, so that one which it has redrawn still verifies.
  bool has_earlier_layout = false;
  std::shared_ptr<const optimizers::table_summary> table{};  ///< Null unless one was learned.
  std::string starting_model{};  ///< The hash of the model that the run began with, if any.
  /// Returns the present values of those `inputs` that change during the run. On any thread.
  std::function<std::map<std::string, std::string>()> changing_notes{};
};

}  // namespace starling::deploy
