#pragma once

#include "actors/federation/format/run_results.hpp"
#include "actors/federation/site/run_observer.hpp"
#include "messages/types/result.hpp"
#include "optimizers/programs/statistics/results.hpp"

namespace starling::actors::federation {

// All that a site sends to the hub about a run's data is made here, from a list of what may leave.
// Nothing is copied whole, so a new field stays at the site until it is added to that list.

/// What the plan and the site's policy decide about a run.
struct release_terms {
  run_kind kind = run_kind::check;
  bool is_private = false;
  std::size_t smallest_cell = 0;
  std::size_t minimum_sites = 1;
  names subjects;  ///< The keys and columns that a warning or an error may name.
  std::map<std::string, double> factors;
  bool is_masked = false;  ///< An evaluation, of which only the sum over the sites may be seen.
  /// The policy's own number, if `smallest_cell` is larger because people have several rows.
  std::optional<std::size_t> people{};
  bool compares_cells = false;  ///< A check, which otherwise compares names and units.
};

enum class release : unsigned char {
  model,
  description,
  tables,
  files,
  figures,
  curve,
  metrics,
  factors,
  spending,
  timing,
  progress,
  causes,
  record,
  scores,
  noisy_scores,
  masks,
  provenance,
  header_findings,
  cell_findings
};

[[nodiscard]] bool may_leave(release what, const release_terms& terms);
/// The same list in words, for the data steward.
[[nodiscard]] std::string release_statement(const release_terms& terms);

/// The round, curve, timing and warnings of a status. `is_first`: only that site sends a curve.
void release_progress(const run_observer& seen, const release_terms& terms, bool is_first,
                      run_status& into);
/// The reason and the cause of a status. `status`: of the host's process, if it has ended.
void release_failure(const attribution& why, int status, const release_terms& terms,
                     run_status& into);
/// All of a result but its plan, its sites, its files and the masks of its scores.
messages::result<site_result, run_cause> release_result(const run_observer& seen,
                                                        const host_report& report,
                                                        const release_terms& terms);
/// A statistic's results, without each analysis to which too few sites have contributed.
programs::program_results release_tables(programs::program_results results,
                                         const release_terms& terms);
/// What may still leave while the record cannot be written. A signed result is in it already.
site_message without_figures(site_message message);
/// A native model's file, with only the metadata that may leave. So equal models have equal files.
std::string release_model(const std::string& bytes);

/// What a field that a site sends is derived from.
enum class field_source : unsigned char {
  administration,  ///< The policy, the roster, the ledgers and the decisions; never the table.
  catalogue,       ///< The table's header and kinds, if the steward has set `catalogue: true`.
  approved_run,    ///< The rows, through the functions above. It is empty before the approval.
};

/// The objects that a site sends: a `site_message` on the wire, and the three that it contains.
enum class sent_object : unsigned char { message, offer, status, result };

/// None for a field that nobody has classified. docs/protocols/federation.md has the same list.
[[nodiscard]] std::optional<field_source> source_of(sent_object object, std::string_view field);
/// These have only the fields that are classified.
[[nodiscard]] json released_form(const site_message& message);
[[nodiscard]] json released_form(const site_result& result);

}  // namespace starling::actors::federation
