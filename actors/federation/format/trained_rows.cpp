#include "actors/federation/format/trained_rows.hpp"

#include <algorithm>

#include "actors/core/reports/run_event.hpp"

namespace starling::actors::federation {

bool may_include_trained_rows(const site_result& result) {
  return std::ranges::count(result.warnings, to_string(run_cause::held_out_reused),
                            &site_warning::cause) > 0;
}

names sites_with_trained_rows(const checked_results& results) {
  names found;
  for (const auto& [site, result] : results.by_site) {
    if (may_include_trained_rows(result)) found.push_back(site);
  }
  return found;
}

namespace {

/// Release 0.3.0 named no version.
bool is_before_typed_tables(const std::string& version) {
  return version.empty() || version.starts_with("0.4.");
}

}  // namespace

void label_evaluation_of_old_release(site_result& result) {
  if (!is_before_typed_tables(result.provenance.version)) return;
  result.warnings.push_back({std::string(to_string(run_cause::held_out_reused)), ""});
  result.notes.emplace_back(
      "its release scores all rows, also those that the model was trained on, so the figures may "
      "be too good");
}

}  // namespace starling::actors::federation
