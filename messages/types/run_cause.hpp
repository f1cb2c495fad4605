#pragma once

#include <map>
#include <string>

namespace starling {

/// Why a run warns or fails. Stored and sent by name: see `to_string` and `public_sentence` in
/// actors/core/reports/run_event.hpp, which lists them in the same order.
enum class run_cause : unsigned char {
  unspecified,
  bad_setting,
  bad_data,
  missing_column,
  not_a_number,
  ambiguous_number,
  undeclared_level,
  not_a_date,
  not_finite,
  too_many_classes,
  query_failed,
  undeclared_columns,
  tables_differ,
  small_cell,
  too_many_categories,
  too_many_parameters,
  program_rejected,
  budget_spent,
  out_of_memory,
  memory_limit,
  disk_full,
  write_failed,
  missing_module,
  code_failed,
  diverged,
  other_checkpoint,
  hosts_missing,
  hosts_gone,
  quorum_lost,
  no_agreement,
  stopped_elsewhere,
  program_stopped,
  node_failed,
  banned,
  nothing_trained,
  interrupted,
  too_few_contributors,
  ignored_setting,
  unusual_setting,
  weak_defence,
  data_changed,
  sites_changed,
  began_again,
  sums_clipped,
  sums_inexact,
  privacy_warning,
  budget_ended_run,
  silent_node,
  fewer_sites,
  host_lost,
  host_left,
  host_rejected,
  host_accused,
  settings_differ,
  older_release,
  root_changed,
  learned_nothing,
  units_differ,
  units_not_converted,
  no_row_matches,
  rows_left_out,
  figures_withheld,
  low_memory,
  code_warning,
  model_warning,
  result_warning,
  codes_as_numbers,
  labels_as_numbers,
  no_values,
  wrong_type,
  other_unit,
  implausible_values,
  zone_assumed,
  array_withheld,
  process_limit,
  held_out_reused,
  undeclared_missing_code,
};

/// What a program needs to know of a message, so that it need not read its text.
struct attribution {
  run_cause cause = run_cause::unspecified;
  std::string subject{};  ///< The key, column or term at fault; never a cell.

  bool operator==(const attribution&) const = default;
};

/// For a list of messages: the attributions of those that have one, by message.
using attributions = std::map<std::string, attribution>;

/// Records the attribution of `text`, and returns the text.
inline std::string attributed(attributions& known, attribution why, std::string text) {
  known[text] = std::move(why);
  return text;
}

inline attribution attribution_in(const attributions& known, const std::string& text) {
  const auto found = known.find(text);
  return found == known.end() ? attribution{} : found->second;
}

}  // namespace starling
