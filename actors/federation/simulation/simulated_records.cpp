#include "actors/federation/simulation/simulated_federation.hpp"

#include <algorithm>

#include "messages/text/base64.hpp"

namespace starling::actors::federation {

// The sites' records, and deletions. The checks do not use the sites' own rule for what a decision
// is.

void simulated_federation::append(simulated_site& site, json entry, bool is_own) {
  entry["salt"] = ++decisions_;
  site.disk.history.add(entry, now_);
  site.disk.entries.push_back(entry);
  site.unread.leaves.push_back(messages::leaf_hash(messages::text_bytes(as_text(entry))));
  if (is_decision(entry)) site.unread.decided = site.disk.entries.size();
  if (!is_own) site.unread.entries.push_back(entry);
  const std::string type = entry.at("type");
  if (type == "access") site.disk.accessed.insert(entry.value("run", ""));
  if (type == "reconciliation") site.disk.decided = site.ever_decided;
  if (!is_own || type == "access" || type == "policy" || type == "deletion") follow_decision(site);
}

void simulated_federation::write_record(simulated_site& site) {
  if (site.disk_is_full) return;
  for (auto& entry : std::exchange(site.unrecorded, {})) append(site, std::move(entry), true);
}

/// A hub knows of a decision if all has gone well for two seconds.
void simulated_federation::follow_decision(simulated_site& site) {
  site.disk.decided.insert(decisions_);
  site.ever_decided.insert(decisions_);
  const auto health = [this, &site] {
    const bool is_well = hub_ && !hub_process_.disk_is_full && site.core &&
                         site.unrecorded.empty() && !site.disk.history.decisions().has_gap &&
                         !hub_->site_at(site.session).empty();
    return std::array{is_well ? site.session : 0, site.life, hub_process_.life, hub_disk_faults_};
  };
  after(2000, [this, &site, health, before = health(), number = decisions_,
               spent = site.disk.history.spent_by("heart")] {
    if (before[0] == 0 || health() != before) return;
    hub_disk_.told[site.name].insert(number);
    hub_disk_.told_spent[site.name] = std::max(hub_disk_.told_spent[site.name], spent);
  });
}

/// Independent faults hardly ever make a site lose exactly one decision.
void simulated_federation::decide_and_restore() {
  auto& site = sites_[record_random_.below(sites_.size())];
  if (site.disk_is_full || !site.core || runs_.empty()) return;
  const auto& id = runs_.begin()->first;
  const std::array kinds{json{{"type", "approval"}, {"run", id}, {"needs", {"code-1"}}},
                         json{{"type", "denial"}, {"run", id}},
                         json{{"type", "revocation"}, {"needs", {"code-1"}}},
                         json{{"type", "steward"}, {"name", "anna"}},
                         json{{"type", "deletion"}, {"run", id}},
                         json{{"type", "policy"}},
                         json{{"type", "access"}}};
  const auto& entry = kinds.at(record_random_.below(kinds.size()));
  const std::string type = entry.at("type");
  ++outcome_.counts["restore after " + type];
  note(site.name + " is backed up, and restored after " + type);
  site.backup = site.disk;
  if (entry.contains("run")) hindered_.insert(id);
  if (type == "policy") ++site.disk.policy;
  if (type == "access") submit();
  if (type != "policy" && type != "access") append(site, entry, false);
  after(4000, [this, &site] {
    if (!has_faults_) return;
    restore_site(site);
    submit();
  });
}

void simulated_federation::check_record(const simulated_site& site, const std::string& what) {
  check(std::ranges::includes(site.disk.decided, hub_disk_.told[site.name]),
        federation_invariant::decision_kept,
        what + ", though it has lost a decision that the hub knows of");
  check(site.disk.history.spent_by("heart") >= hub_disk_.told_spent[site.name] - 1e-6,
        federation_invariant::budget_kept,
        what + ", though it has forgotten what a project has spent");
}

void simulated_federation::delete_as_researcher() {
  for (const auto& [id, run] : runs_) {
    const auto stored = stored_run(id);
    if (!stored || stored->order.is_active()) continue;
    ++outcome_.counts["researcher's deletion"];
    note("delete " + short_id(id));
    hindered_.insert(id);
    on_acknowledged_ = [] {};
    const auto& who = run.plan.researcher;
    return step_hub(hub_events::run_commanded{
        .what = hub_events::run_commanded::action::erase,
        .by = who,
        .stored = *stored,
        .deletion = signed_json("deletion 1", {{"plan", id}}, *researchers_.at(who))});
  }
}

void simulated_federation::erase(const deleted_run& run) {
  hub_disk_.runs.erase(run.id);
  auto& known = hub_disk_.deleted.try_emplace(run.id, run).first->second;
  for (const auto& [site, receipt] : run.receipts) {
    if (auto& stored = known.receipts[site]; !receipt.is_null()) stored = receipt;
  }
}

hub_events::results_missed simulated_federation::with_deletions(
    hub_events::results_missed missed, const hub_effects::look_up_results& listed) {
  missed.receipts = listed.deleted;
  for (const auto& [id, run] : hub_disk_.deleted) {
    const auto receipt = run.receipts.find(listed.site);
    const bool is_known = receipt != run.receipts.end();
    if (is_known) std::erase(missed.receipts, id);
    if ((is_known && receipt->second.is_null()) || std::ranges::count(listed.runs, id) > 0 ||
        std::ranges::count(listed.others, id) > 0)
      missed.deletions.push_back(run.request);
  }
  return missed;
}

void simulated_federation::check_deletions() {
  for (const auto& site : sites_) {
    if (hub_disk_.members.members.at(site.name).role != "site") continue;
    for (const auto& [id, run] : hub_disk_.deleted) {
      const auto receipt = run.receipts.find(site.name);
      check(!site.disk.runs.contains(id) &&
                (receipt == run.receipts.end() || !receipt->second.is_null()),
            federation_invariant::decision_kept,
            site.name + " has not deleted run " + short_id(id) + ", or not confirmed that");
    }
    for (const auto& run : site.disk.history.runs()) {
      check(run.deletion.is_null() || !hub_disk_.runs.contains(run.id),
            federation_invariant::decision_kept,
            "the hub has run " + short_id(run.id) + ", which a researcher has had deleted");
    }
  }
}

}  // namespace starling::actors::federation
