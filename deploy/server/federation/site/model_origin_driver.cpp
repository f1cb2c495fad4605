#include "deploy/server/federation/site/model_origin_driver.hpp"

#include <algorithm>

#include "actors/core/reports/run_event.hpp"
#include "actors/federation/format/trained_rows.hpp"
#include "actors/federation/site/site_findings.hpp"
#include "deploy/library/extension/start_model.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "messages/text/hexadecimal.hpp"
#include "optimizers/core/data/typed_schema.hpp"
#include "optimizers/datasets/dictionary/mapping.hpp"

namespace starling::deploy::federation {

namespace {

bool has_warning(const site_result& result, run_cause cause) {
  return std::ranges::count(result.warnings, to_string(cause), &site_warning::cause) > 0;
}

/// A split by position follows from the data, the seed, the site's place and the keys of `data`.
/// A run whose data has changed on the way has kept the split of its beginning.
bool draws_same_split(const earlier_result& earlier, const run_plan& plan, const names& sites,
                      const std::string& digest) {
  if (earlier.result.provenance.data_digest != digest || earlier.result.sites != sites ||
      has_warning(earlier.result, run_cause::data_changed))
    return false;
  const auto changes = json::diff(earlier.plan.settings, plan.settings);
  return std::none_of(changes.begin(), changes.end(), [](const json& change) {
    const auto key = change.value("path", "");
    return key.starts_with("/data.") || key.starts_with("/swarm.") || key.starts_with("/privacy.");
  });
}

}  // namespace

submitted_notes notes_of_plan(const fs::path& runs, const run_plan& plan) {
  if (plan.files.empty() || (plan.kind != run_kind::training && plan.kind != run_kind::evaluation))
    return {};
  return notes_of_model(runs / plan.id / "files" / plan.files.begin()->first);
}

std::string mapping_digest(const site_dataset& data) {
  const auto beside = optimizers::mapping_file_of({.path = data.path});
  const bool is_beside = !beside.empty() && !data.format.contains("data.mapping");
  return sha256(as_text(
      json::array({is_beside ? json(hashes_of(beside)) : json(data.variables), data.factors})));
}

std::optional<earlier_result> training_of_model(const fs::path& runs, const run_plan& plan) {
  const auto id = notes_of_plan(runs, plan)["name"];  // a swarm has the name of its plan
  if (!messages::is_lowercase_hex(id, 40) || !fs::exists(runs / id / "result.json"))
    return std::nullopt;
  earlier_result found{run_plan::read(read_json(runs / id / "run.json").at("plan")),
                       verified_json("site result 1", read_json(runs / id / "result.json"))};
  if (found.plan.kind != run_kind::training ||
      found.result.files[model_files.front()] != plan.files.begin()->second)
    return std::nullopt;
  return found;
}

std::vector<attribution> warnings_on_model(const run_task& task, const std::string& digest) {
  const auto& plan = task.plan;
  const bool evaluates = plan.kind == run_kind::evaluation;
  if (!evaluates && (plan.kind != run_kind::training || plan.files.empty())) return {};
  const auto runs = task.folder().parent_path();
  const auto earlier = training_of_model(runs, plan);
  if (!earlier) return {evaluates ? unknown_model() : attribution{run_cause::held_out_reused}};
  std::vector<attribution> warnings;
  if (cohort_of(earlier->plan) != cohort_of(plan)) warnings.push_back(other_cohort());
  const auto keeps_rows_apart = [&] {
    // With noise, no row may decide which of the others are scored.
    if (evaluates && options_of(plan).privacy.enabled()) return false;
    // A typed schema hashes the mapped values of a row.
    if (notes_of_plan(runs, plan).contains(optimizers::schema_key))
      return !options_of(plan).privacy.enabled() &&
             read_json(runs / earlier->plan.id / "provenance.json").value(mapping_field, "") ==
                 mapping_digest(task.data);
    return evaluates || draws_same_split(*earlier, plan, task.sites, digest);
  };
  if (may_include_trained_rows(earlier->result) || !keeps_rows_apart())
    warnings.push_back(evaluates ? trained_rows_scored() : attribution{run_cause::held_out_reused});
  return warnings;
}

}  // namespace starling::deploy::federation
