#pragma once

#include "deploy/server/federation/plan/model_review.hpp"
#include "deploy/server/federation/site/run_task_driver.hpp"
#include "deploy/server/federation/site/site_data_driver.hpp"
#include "messages/types/run_cause.hpp"

namespace starling::deploy::federation {

// What a site knows of the model that a plan evaluates or starts from.

/// Empty where the plan has no native model. `runs` is the site's folder of runs.
submitted_notes notes_of_plan(const fs::path& runs, const run_plan& plan);

/// The site's own training that has made the plan's model.
std::optional<earlier_result> training_of_model(const fs::path& runs, const run_plan& plan);

/// Of the mapping and the unit factors. It stays in a run's provenance.json, under `mapping_field`.
std::string mapping_digest(const site_dataset& data);
inline constexpr const char* mapping_field = "mapping";

/// Says whether the run has another cohort than its model, and whether its figures may be of rows
/// that the model was trained on. `digest` is that of today's data.
std::vector<attribution> warnings_on_model(const run_task& task, const std::string& digest);

}  // namespace starling::deploy::federation
