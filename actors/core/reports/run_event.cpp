#include "actors/core/reports/run_event.hpp"

#include <algorithm>
#include <array>

#include "messages/types/attributed_error.hpp"

namespace starling {

namespace {

struct cause_text {
  run_cause cause;
  std::string_view name;
  std::string_view sentence;
};

constexpr auto cause_texts = std::to_array<cause_text>({
    {run_cause::unspecified, "unspecified", "its log has the details"},
    {run_cause::bad_setting, "bad_setting", "the plan does not fit its data"},
    {run_cause::bad_data, "bad_data", "its data cannot be read"},
    {run_cause::missing_column, "missing_column",
     "the table lacks a column that the plan names, or that other sites have"},
    {run_cause::not_a_number, "not_a_number",
     "a column has words among its numbers, or words and no declared levels"},
    {run_cause::ambiguous_number, "ambiguous_number",
     "a column has no plain numbers: declare its words, or have the site set `decimal`"},
    {run_cause::undeclared_level, "undeclared_level",
     "a column has a category that the plan does not declare, or the model does not know"},
    {run_cause::not_a_date, "not_a_date", "a column has no dates in the declared order"},
    {run_cause::not_finite, "not_finite", "a derived column has no finite value in some row"},
    {run_cause::too_many_classes, "too_many_classes",
     "the label has too many values: see data.label and data.regression"},
    {run_cause::query_failed, "query_failed", "its query has failed"},
    {run_cause::undeclared_columns, "undeclared_columns",
     "a private table needs privacy.columns and privacy.classes"},
    {run_cause::tables_differ, "tables_differ",
     "the sites' tables do not fit together; their logs say how"},
    {run_cause::small_cell, "small_cell",
     "a cell has too few rows; the policy `standard` needs fewer than the default one"},
    {run_cause::too_many_categories, "too_many_categories",
     "a column has more categories than its policy allows"},
    {run_cause::too_many_parameters, "too_many_parameters",
     "it has too few rows for so many parameters"},
    {run_cause::program_rejected, "program_rejected",
     "the program exceeds what its policy allows, or cannot be installed"},
    {run_cause::budget_spent, "budget_spent", "the privacy budget is spent"},
    {run_cause::out_of_memory, "out_of_memory", "it has too little memory"},
    {run_cause::memory_limit, "memory_limit", "the run exceeds policy.memory_mb"},
    {run_cause::disk_full, "disk_full", "its disk is full"},
    {run_cause::write_failed, "write_failed", "a file cannot be written"},
    {run_cause::missing_module, "missing_module", "a Python module is missing"},
    {run_cause::code_failed, "code_failed", "the code has raised an exception"},
    {run_cause::diverged, "diverged", "the training has diverged"},
    {run_cause::other_checkpoint, "other_checkpoint", "its checkpoint belongs to other settings"},
    {run_cause::hosts_missing, "hosts_missing", "other sites have not come in time"},
    {run_cause::hosts_gone, "hosts_gone", "other sites are gone"},
    {run_cause::quorum_lost, "quorum_lost", "too few updates have arrived"},
    {run_cause::no_agreement, "no_agreement", "the sites have not agreed on a model"},
    {run_cause::stopped_elsewhere, "stopped_elsewhere", "another site has stopped the program"},
    {run_cause::program_stopped, "program_stopped",
     "the program has stopped, or it has not converged"},
    {run_cause::node_failed, "node_failed", "a node has failed"},
    {run_cause::banned, "banned", "other sites have banned it"},
    {run_cause::nothing_trained, "nothing_trained", "no round had a usable update"},
    {run_cause::interrupted, "interrupted", "it was interrupted here"},
    {run_cause::too_few_contributors, "too_few_contributors",
     "fewer sites have contributed to the result than a site's policy.minimum_sites"},
    {run_cause::ignored_setting, "ignored_setting", "a setting has no effect"},
    {run_cause::unusual_setting, "unusual_setting", "a setting has an unusual value"},
    {run_cause::weak_defence, "weak_defence",
     "the defence did not withstand as many faulty members as the plan asks"},
    {run_cause::data_changed, "data_changed",
     "its rows, or their scaling, have changed during the run"},
    {run_cause::sites_changed, "sites_changed", "the run has continued with other sites"},
    {run_cause::began_again, "began_again",
     "the run has begun again, because the checkpoint did not fit the remaining sites"},
    {run_cause::sums_clipped, "sums_clipped",
     "an update is too large for a secure sum: raise "
     "secure_aggregation.range"},
    {run_cause::sums_inexact, "sums_inexact",
     "secure aggregation has rounded away or left out updates: see secure_aggregation.range"},
    {run_cause::privacy_warning, "privacy_warning",
     "the privacy budget does not cover all rounds, or epsilon omits earlier training"},
    {run_cause::budget_ended_run, "budget_ended_run", "the privacy budget has ended the run early"},
    {run_cause::silent_node, "silent_node", "rounds went on without the update of a node"},
    {run_cause::fewer_sites, "fewer_sites", "some sites' updates are missing from many rounds"},
    {run_cause::host_lost, "host_lost", "it has lost another site for a time"},
    {run_cause::host_left, "host_left", "another site has finished, left or restarted"},
    {run_cause::host_rejected, "host_rejected",
     "it has rejected another site, whose settings differ"},
    {run_cause::host_accused, "host_accused",
     "it has banned another site, or has evidence against it"},
    {run_cause::settings_differ, "settings_differ", "another site has other settings"},
    {run_cause::older_release, "older_release",
     "a site of an older release cannot confirm the result"},
    {run_cause::root_changed, "root_changed", "another site has taken over the root"},
    {run_cause::learned_nothing, "learned_nothing",
     "on its held-out rows, the model is not clearly better than guessing, or misses a rare class"},
    {run_cause::units_differ, "units_differ",
     "a column differs much between the sites; their logs name it, in case its unit differs"},
    {run_cause::units_not_converted, "units_not_converted",
     "its table names units, which are not converted"},
    {run_cause::no_row_matches, "no_row_matches",
     "no row has a value that the analysis compares a column with; it may be spelt otherwise "
     "there"},
    {run_cause::rows_left_out, "rows_left_out", "rows without a known label were left out"},
    {run_cause::figures_withheld, "figures_withheld",
     "its figures are withheld, because they are of too few rows"},
    {run_cause::low_memory, "low_memory", "it may have too little memory"},
    {run_cause::code_warning, "code_warning",
     "the code has issued a warning, which the site's log has"},
    {run_cause::model_warning, "model_warning",
     "its rows do not fit the model well, for example in their range"},
    {run_cause::result_warning, "result_warning", "the results have a warning"},
    {run_cause::codes_as_numbers, "codes_as_numbers",
     "a column's codes are taken as numbers, and other sites may code it otherwise: declare its "
     "levels"},
    {run_cause::labels_as_numbers, "labels_as_numbers",
     "a column's labels for yes and no count as 1 and 0, and its own codes do not"},
    {run_cause::no_values, "no_values", "it has no value of a variable"},
    {run_cause::wrong_type, "wrong_type", "a variable has values of another type than declared"},
    {run_cause::other_unit, "other_unit", "a variable has another unit than declared"},
    {run_cause::implausible_values, "implausible_values",
     "a variable has values outside its declared range"},
    {run_cause::zone_assumed, "zone_assumed",
     "a column's time stamps have no zone of their own, so a date may be a day off"},
    {run_cause::array_withheld, "array_withheld",
     "an array of its figures is withheld, because it has a value below the smallest cell"},
    {run_cause::process_limit, "process_limit", "the run exceeds policy.processes"},
    {run_cause::held_out_reused, "held_out_reused",
     "the starting model may have been trained on rows that are held out now, so the figures may "
     "be too good"},
    {run_cause::undeclared_missing_code, "undeclared_missing_code",
     "a column has a usual code for missing values, such as -9; declare it as `missing`, or "
     "`missing: [none]` if it is a real value"},
});

constexpr auto causes_in_order = [] {
  std::array<run_cause, cause_texts.size()> all{};
  std::ranges::transform(cause_texts, all.begin(), &cause_text::cause);
  return all;
}();
static_assert(std::ranges::is_sorted(causes_in_order) &&
              causes_in_order.size() ==
                  static_cast<std::size_t>(run_cause::undeclared_missing_code) + 1);

run_cause cause_of(stop_reason reason) {
  switch (reason) {
    case stop_reason::rounds_done:
    case stop_reason::evaluations_done:
    case stop_reason::loss_reached:
    case stop_reason::no_improvement:
      break;
    case stop_reason::interrupted:
      return run_cause::interrupted;
    case stop_reason::quorum_lost:
      return run_cause::quorum_lost;
    case stop_reason::node_failed:
      return run_cause::node_failed;
    case stop_reason::hosts_gone:
      return run_cause::hosts_gone;
    case stop_reason::banned:
      return run_cause::banned;
    case stop_reason::privacy_budget:
      return run_cause::budget_ended_run;
    case stop_reason::program_stopped:
      return run_cause::program_stopped;
    case stop_reason::evaluations_failed:
      return run_cause::code_failed;
    case stop_reason::nothing_found:
    case stop_reason::nothing_trained:
      return run_cause::nothing_trained;
    case stop_reason::no_agreement:
      return run_cause::no_agreement;
    case stop_reason::diverged:
      return run_cause::diverged;
  }
  return run_cause::unspecified;
}

}  // namespace

std::string_view to_string(run_event::kind what) {
  constexpr std::array names{"started",       "working", "round_closed", "host_lost",
                             "host_rejected", "warning", "remark",       "ended"};
  return names.at(static_cast<std::size_t>(what));
}

std::string_view to_string(run_cause cause) {
  return cause_texts.at(static_cast<std::size_t>(cause)).name;
}

std::string_view public_sentence(run_cause cause) {
  return cause_texts.at(static_cast<std::size_t>(cause)).sentence;
}

std::span<const run_cause> all_run_causes() {
  return causes_in_order;
}

run_cause run_cause_named(std::string_view name) {
  const auto* found = std::ranges::find(cause_texts, name, &cause_text::name);
  return found == cause_texts.end() ? run_cause::unspecified : found->cause;
}

bool follows_from_other_hosts(run_cause cause) {
  return cause == run_cause::hosts_missing || cause == run_cause::hosts_gone ||
         cause == run_cause::quorum_lost || cause == run_cause::no_agreement ||
         cause == run_cause::stopped_elsewhere;
}

run_event closing_event(const round_report& round) {
  return {.what = run_event::kind::round_closed,
          .round = round.round,
          .loss = round.loss,
          .accuracy = round.accuracy,
          .examples = round.examples};
}

run_event ending_event(const run_result& result) {
  const bool is_explained = !result.succeeded() && result.failure.cause != run_cause::unspecified;
  const auto& detail = result.diagnosis.empty() ? result.detail : result.diagnosis;
  return {.what = run_event::kind::ended,
          .why = is_explained ? result.failure : attribution{cause_of(result.stopped_by)},
          .text = std::string(to_string(result.stopped_by)) + (detail.empty() ? "" : ": " + detail),
          .succeeded = result.succeeded(),
          .round = result.rounds,
          .loss = result.loss,
          .accuracy = result.accuracy,
          .examples = result.examples,
          .metrics = result.metrics,
          .sums = result.sums};
}

run_event ending_event(const std::exception& error) {
  return {.what = run_event::kind::ended, .why = attribution_of(error), .text = error.what()};
}

}  // namespace starling
