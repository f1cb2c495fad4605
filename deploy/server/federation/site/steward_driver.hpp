#pragma once

#include <optional>
#include <set>
#include <stdexcept>

#include "actors/federation/format/spending.hpp"
#include "actors/federation/site/site_history.hpp"
#include "deploy/server/federation/client/member_driver.hpp"
#include "deploy/server/federation/plan/site_file.hpp"
#include "optimizers/datasets/columns/column_table.hpp"

namespace starling::deploy::federation {

// What a site's data steward does. It goes into the record, whether or not the site is served.

site_file read_site_file(const member& self);
messages::result<optimizers::column_table, optimizers::data_error> open_table(
    const site_dataset& data);
/// Of the files in a folder, which may be missing; without those that are being written.
/// Throws if it cannot be listed.
std::set<std::string> names_in(const fs::path& folder);

/// The epsilon of `known` is kept if the ledger has not changed.
ledger_state read_ledger(const member& self, const std::string& dataset, double delta,
                         const ledger_state& known = {});

/// Who decides, and why.
struct steward_act {
  std::string by;
  std::string via;  ///< What vouches for that name: a token, or an account of this machine.
  std::string reason;

  /// For the record.
  [[nodiscard]] json fields() const;
};

/// Null if the hub has none, or does not answer.
json record_head_at_hub(const member& self);
/// After a restore: adds to the ledgers the steps that the site has signed and they lack, and
/// closes a gap in the record. Returns what it has done, and what is left to the steward.
names reconcile_site(const member& self, const steward_act& act);

/// At the command line. Without a name, it is the account's; a site with stewards needs one of
/// theirs.
steward_act act_of_account(const member& self, const std::string& steward,
                           const std::string& reason);
/// Returns the steward's token, which replaces an earlier one. The site keeps only its hash.
std::string add_steward(const member& self, const std::string& name);
void remove_steward(const member& self, const std::string& name);
/// Empty if it is nobody's.
std::string steward_with(const site_decisions& decisions, const std::string& token);

/// The pending runs by sweep, or singly, each with its id, in order of arrival. A sweep's id stands
/// for exactly these runs, so that no later one is approved with them.
std::vector<std::pair<std::string, std::vector<json>>> pending_groups(
    const member& self, const site_decisions& decisions);
/// That of the first run, and the lines in which each other run differs from it.
std::string group_disclosure(const std::vector<json>& runs);

/// For `site pending`, which is about to print these runs. The id of a run or a sweep approves only
/// what was first printed of it. If that has changed, returns the id that approves it as it is now.
std::optional<std::string> remember_shown(const member& self, const site_history& history,
                                          const std::vector<json>& runs);

/// Changes with what these runs disclose or need, and with each decision on one of them.
std::string group_state(const std::vector<json>& runs, const site_decisions& decisions);
/// Such as "denied by anna on 2027-01-10 09:30 UTC: no ethics vote".
std::string decision_text(const run_decision& decision);

struct run_verdict {
  names runs;  ///< The first digits of runs or sweeps.
  bool approves = false;
  std::optional<std::string> seen{};       ///< The `group_state` that the steward was shown.
  std::vector<std::uint64_t> overrules{};  ///< Entries of the record that it may contradict.
};

/// A verdict does not fit what the record says by now.
struct decision_conflict : std::runtime_error {
  explicit decision_conflict(const std::string& text, std::set<std::uint64_t> contradicted = {})
      : std::runtime_error(text), entries(std::move(contradicted)) {}

  std::set<std::uint64_t> entries;  ///< To overrule. Empty: the state is not the one that was seen.
};

/// Decides all runs or none, and returns once that is on the disk, with a sentence for each run
/// that was decided so already. A denial also stops a run that has begun, and revokes the code that
/// was approved with it. Throws: decision_conflict.
names decide(const member& self, const run_verdict& verdict, const steward_act& act);

struct code_approval {
  std::string hash;
  std::string researcher;
  std::string dataset;
  std::string run;        ///< With which it was approved.
  std::string project{};  ///< In place of a researcher.
  std::string by{};       ///< Unknown, as is the time, for release 0.3.0.
  wall_time time = 0;
  std::string need{};  ///< Its name in the record.
};

std::vector<code_approval> code_approvals(const site_decisions& decisions);
std::vector<names> approvals_table(const site_decisions& decisions);
/// `which` has the first digits of a hash, and an empty researcher, project or data set for all.
/// Returns how many there were.
std::size_t revoke_code(const member& self, const code_approval& which, const steward_act& act);

struct site_finding {
  std::string subject;
  std::string text;
  std::string remedy{};    ///< Empty: it is in order.
  std::string proposal{};  ///< Lines for site.yaml.
};

/// It compares each table with the variables of `study`, or else of the latest check of it.
std::vector<site_finding> check_site(const member& self, const std::string& study = {});

}  // namespace starling::deploy::federation
