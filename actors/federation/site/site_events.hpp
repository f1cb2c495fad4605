#pragma once

#include <set>

#include "actors/federation/format/spending.hpp"
#include "actors/federation/site/gate.hpp"
#include "actors/federation/site/grants.hpp"
#include "messages/audit/merkle_tree.hpp"

namespace starling::actors::federation {

/// What the policy says of a plan that it accepts.
struct plan_review {
  std::string disclosure;  ///< What would leave, for the data steward.
  names needs;             ///< What the steward must have approved: the run, code, or members.
  double epsilon = 0;
  release_terms terms{};
  bool is_isolated = false;
  names exchanged{};              ///< What its host sends to other sites, in words.
  std::size_t smallest_cell = 0;  ///< The one that its host applies.
  bool has_read_table = false;    ///< It is then repeated once the steward has approved.
  /// Why the table does not allow the plan. That is derived from the table, so it leaves only once
  /// the run is approved.
  std::string objection{};
  /// The hash of the disclosure without its members, whose approvals are kept apart.
  std::string scope{};
};

/// A run's `run.json`, which is stored before its host starts.
struct start_record {
  json plan;
  std::string disclosure;
  names sites;  ///< Those of its first start.
  std::uint64_t attempt = 0;
  int starts = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(start_record, plan, disclosure, sites, attempt,
                                              starts)
};

/// What a site remembers of the decisions on a run, in `decisions/ID`.
struct run_decisions {
  std::uint64_t stopped_attempt = 0;  ///< 0: it was never stopped.
  json stop;                          ///< The hub's statement; null if stored by release 0.3.0.
  wall_time denied = 0;               ///< When the site noticed the steward's latest denial.
  wall_time lifted = 0;               ///< The steward has approved it after the denials up to this.
  bool was_restored = false;          ///< The run has waited because the ledger was behind.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(run_decisions, stopped_attempt, stop, denied, lifted, was_restored)
};

/// What the steward and the hosts change in the site's folder.
struct folder_state {
  std::string policy;   ///< The text of site.yaml.
  std::string problem;  ///< While site.yaml is invalid, no run starts.
  std::size_t parallel_runs = 0;
  std::map<std::string, double> budgets;     ///< By data set; 0: none.
  std::set<std::string> without_own_budget;  ///< Theirs is that of a ledger that they share.
  std::map<std::string, ledger_state> ledgers;
  std::set<std::string> missing_files;  ///< By data set.
  site_grants grants;
  wall_time retention = 0;  ///< 0: runs are kept.
  std::map<std::string, catalogue_entry> catalogue;

  bool operator==(const folder_state&) const = default;
};

/// Each task has a number, which its answers repeat.
struct task_id {
  std::string run;
  std::uint64_t number = 0;
};

namespace site_events {

struct connected {
  std::uint64_t session = 0;
  std::int64_t clock_offset_seconds = 0;
};
struct disconnected {};
struct message_heard {
  hub_message message;
};
struct message_malformed {
  std::string why;
};
struct folder_read {
  folder_state state;
};
/// The lines that the record has gained on the disk. The first such event has all of them.
struct record_grown {
  std::vector<messages::merkle_hash> leaves;
  std::uint64_t decided = 0;  ///< The record's length up to its latest decision.
  std::vector<json> entries;  ///< Those that others have written since the core's start.
};
/// Answers `erase_run` if that has succeeded, and the record is on the disk.
struct run_erased {
  std::string run;
};
/// Answers `store_file`, before any other event.
struct file_stored {
  std::string path;
  std::string problem;  ///< Empty: it is on the disk.
};
/// A task has failed. `is_temporary`: the hub was away.
struct task_failed {
  task_id task;
  std::string why;
  bool is_temporary = false;
  run_cause cause = run_cause::unspecified;
};
struct reviewed {
  task_id task;
  plan_review review;
  start_record earlier;     ///< Without starts if the run has never started here.
  bool has_report = false;  ///< A host has finished its last round.
};
struct host_progressed {
  task_id task;
  run_observer seen;
};
/// Also answers `stop_host`, and `read_report`.
struct host_ended {
  task_id task;
  run_observer seen;
  std::optional<host_report> report;  ///< None: it has failed, or was stopped.
  attribution why{};
  int status = 0;
  std::map<std::string, std::uint64_t> sums{};  ///< Of a statistic: how often each was sent.
};
struct result_stored {
  task_id task;
  json document;
};
/// The hub has the files of this signed result.
struct result_uploaded {
  task_id task;
  json plan;
  json document;
};
struct time_passed {};

}  // namespace site_events

using site_event =
    std::variant<site_events::connected, site_events::disconnected, site_events::message_heard,
                 site_events::message_malformed, site_events::folder_read, site_events::file_stored,
                 site_events::task_failed, site_events::reviewed, site_events::host_progressed,
                 site_events::host_ended, site_events::result_stored, site_events::result_uploaded,
                 site_events::time_passed, site_events::record_grown, site_events::run_erased>;

namespace site_effects {

struct send {
  std::uint64_t session = 0;
  site_message message;
};
/// Gets `file_stored`. The path is relative to the site's folder.
struct store_file {
  std::string path;
  std::string content;
};
/// Adds to the site's record. No host starts and no figure leaves until it is on the disk.
struct record {
  json entry;
};
/// Removes all files of a run.
struct erase_run {
  std::string run;
};
/// Downloads the plan's files and applies the policy. Gets `reviewed`.
struct review {
  task_id task;
  run_plan plan;
};
/// Gets `host_progressed` and one `host_ended`.
struct start_host {
  task_id task;
  run_plan plan;
  run_order order;
  bool begins_again = false;  ///< Without its checkpoint.
  bool was_restored = false;  ///< The run's folder may be from a backup.
  std::size_t smallest_cell = 0;
  std::size_t figure_rows = 0;  ///< A training's figures of fewer held-out rows stay at the site.
};
struct stop_host {
  task_id task;
};
/// Of a host that has finished before the site was restarted.
struct read_report {
  task_id task;
  run_plan plan;
};
/// Adds the files that the terms release, signs it and stores it. Gets `result_stored`.
struct store_result {
  task_id task;
  site_result result;
  release_terms terms;
};
/// Gets `result_uploaded`.
struct upload_result {
  task_id task;
};
struct answer_link {
  link_message link;
};
/// The invitation to work on the hub's jobs.
struct take_invitation {
  std::string invitation;
};
struct log {
  enum class level : unsigned char { info, warning, error };
  level severity = level::info;
  std::string text;
  std::string run{};
  std::uint64_t round = 0;
};

}  // namespace site_effects

using site_effect =
    std::variant<site_effects::send, site_effects::store_file, site_effects::record,
                 site_effects::erase_run, site_effects::review, site_effects::start_host,
                 site_effects::stop_host, site_effects::read_report, site_effects::store_result,
                 site_effects::upload_result, site_effects::answer_link,
                 site_effects::take_invitation, site_effects::log>;

}  // namespace starling::actors::federation
