#include "actors/federation/site/site_core.hpp"

#include <algorithm>

#include "actors/federation/format/deletion.hpp"
#include "messages/assertion.hpp"

namespace starling::actors::federation {

// What a site records, and when it deletes.

void site_core::record(json entry) {
  if (self_.history.repeats(entry)) return;
  self_.history.add(entry, now_);
  out_.emplace_back(site_effects::record{std::move(entry)});
}

void site_core::record(const char* type, const local_run& run, json fields) {
  record(record_entry(type, run.order.id, run.plan.project, std::move(fields)));
}

void site_core::record_status(local_run& run) {
  const auto& status = run.status;
  auto curve = status.curve;
  std::erase_if(curve, [&](const auto& point) { return point[0] <= run.logged_round; });
  if (!curve.empty()) run.logged_round = curve.back()[0];
  const bool has_notes = std::exchange(run.logged_notes, status.notes.size()) < status.notes.size();
  if ((has_notes || !curve.empty()) &&
      status.state != site_state::finished)  // its release has both
    record("progress", run, {{"curve", curve}, {"notes", status.notes}, {"phases", status.phases}});
  const auto& known = self_.history.of(status.id);
  if (known.state == status.state && known.reason == status.reason) return;
  json fields{{"state", status.state}, {"reason", status.reason}, {"round", status.round}};
  if (status.state == site_state::ready && run.known) fields["needs"] = run.known->review.needs;
  record("state", run, std::move(fields));
}

void site_core::record_projects() {
  for (const auto& [name, one] : self_.members.projects) {
    if (!folder_.grants.contains(name)) continue;
    const json terms{{"purpose", one.purpose}, {"until", one.until}, {"members", one.members()}};
    record(record_entry("project", "", name, {{"content", terms}}));
  }
}

void site_core::record_missed_ends() {
  const auto expired = self_.history.due(folder_.retention, now_);  // an entry would renew them
  std::vector<json> entries;
  for (const auto& run : self_.history.runs()) {
    if (run.has_ended() || run.deleted || self_.finished.contains(run.id) ||
        std::ranges::count(announced_, run.id) > 0 || std::ranges::count(expired, run.id) > 0)
      continue;
    entries.push_back(record_entry(
        "state", run.id, run.project,
        {{"state", site_state::stopped}, {"reason", "it has ended while this site was away"}}));
  }
  for (auto& entry : entries) record(std::move(entry));
}

void site_core::on(const site_events::record_grown& grown) {
  for (const auto& leaf : grown.leaves) tree_.append(leaf);
  STARLING_ASSERT(grown.decided <= tree_.size(), "a decision lies beyond the end of the record");
  const bool had_gap = has_gap();
  bool admits_member = false;
  for (const auto& entry : grown.entries) {
    self_.history.add(entry, now_);
    if (entry.at("type") == "deletion") follow_deletion(entry.at("run"), entry.value("by", ""));
    for (const auto& need : entry.value("needs", names()))
      admits_member = admits_member || need.starts_with("member-");
  }
  if (std::exchange(decided_, grown.decided) != decided_) update_offer();
  if (had_gap && !has_gap() && is_greeted()) {
    list_runs();
    out_.emplace_back(site_effects::take_invitation{invitation_});
  }
  if (!grown.entries.empty()) reconcile_all(admits_member);
}

void site_core::record_gap(const json& signed_head) {
  if (auto entry = self_.history.gap_entry(signed_head, tree_, *self_.key); !entry.is_null())
    record(std::move(entry));
  if (!has_gap()) return;
  log(site_effects::log::level::error, gap_problem);
  update_offer();
  reconcile_all(false);
}

void site_core::record_gap_of_ledgers() {
  const auto shares = spending_.shares_at(self_.name, self_.members);
  const auto lacks_share = [this](const auto& one) {
    return one.second > self_.history.spent_by(one.first) + 1e-9;
  };
  const auto lacks_steps = [this](const auto& one) { return is_behind(one.first); };
  if (!folder_.problem.empty() ||
      (std::ranges::none_of(shares, lacks_share) &&
       (has_gap() || std::ranges::none_of(folder_.ledgers, lacks_steps))))
    return;
  record(record_entry("gap", "", "", {{"spent", shares}}));
  log(site_effects::log::level::error, gap_problem);
  out_.emplace_back(site_effects::take_invitation{});
}

void site_core::hear(const deletion_message& deletion) {
  const auto request = deletion_request::read(deletion.document);
  const auto run = self_.history.of(request.run);
  if (!run.id.empty() && run.deletion.is_null()) {
    // A restored hub may have ordered the run after its author had left, so any time counts.
    // Without a recorded request, the site has neither the plan nor a result.
    const auto author = request.author(self_.members);
    request.require_right(self_.members, run.researcher.empty() ? "" : run.project,
                          run.researcher.empty() ? author : run.researcher, 0);
    delete_run(run.id,
               {{"by", author}, {"reason", request.reason}, {"request", deletion.document}});
  }
  // A run that is not in the record has no files, unless it is about to be.
  if (!run.id.empty() || !runs_.contains(request.run))
    confirm_deletion(request.run, deletion.document);
}

void site_core::delete_run(const std::string& id, json fields) {
  const std::string by = fields.at("by");
  record(record_entry("deletion", id, self_.history.of(id).project, std::move(fields)));
  follow_deletion(id, by);
}

void site_core::follow_deletion(const std::string& id, const std::string& by) {
  log(site_effects::log::level::info, "run " + short_id(id) + " is deleted by " + by);
  unerased_.insert(id);
  if (runs_.contains(id)) reconcile(runs_.at(id));
}

void site_core::confirm_deletion(const std::string& id, const json& request) {
  if (request.is_null() || !is_greeted() || unconfirmed_.size() >= offered_results_max) return;
  unconfirmed_[id] = request;
  unerased_.insert(id);
}

void site_core::on(const site_events::run_erased& erased) {
  if (const auto asked = unconfirmed_.extract(erased.run))
    send(receipt_message{sign_receipt(erased.run, now_, *self_.key), asked.mapped()});
}

void site_core::apply_retention() {
  // An erasure that has failed, or whose entry could not be written, is tried again.
  for (const auto& entry : unconfirmed_) {
    if (folder_.problem.empty() && now_ >= erase_again_at_) unerased_.insert(entry.first);
  }
  if (now_ >= erase_again_at_) erase_again_at_ = now_ + 10'000;
  if (!folder_.problem.empty()) return;
  for (const auto& id : self_.history.due(folder_.retention, now_)) {
    // After a restart, only the hub knows whether an interrupted run goes on.
    const bool is_over = self_.history.of(id).has_ended() ||
                         (is_greeted() && std::ranges::count(announced_, id) == 0);
    if (is_over && !runs_.contains(id))
      delete_run(id, {{"by", "policy.retention_days"}, {"reason", ""}});
  }
}

void site_core::erase_deleted() {
  std::erase_if(unerased_, [this](const auto& id) {
    if (runs_.contains(id) && (runs_.at(id).doing != work::none || runs_.at(id).reviewing != 0))
      return false;
    self_.finished.erase(id);
    self_.decisions.erase(id);
    out_.emplace_back(site_effects::erase_run{id});
    return true;
  });
}

}  // namespace starling::actors::federation
