#include "actors/federation/site/site_core.hpp"

#include <algorithm>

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

void site_core::hear(const deletion_message& deletion) {
  const auto request = verified_json("deletion 1", deletion.document);
  const auto run = self_.history.of(request.at("plan"));
  if (run.id.empty() || run.deleted) return;
  const auto by = self_.members.name_of(request.at("signer"), "researcher");
  require(!by.empty() && self_.members.shares_run(by, run.project, run.researcher),
          "only a member of its project can have run " + short_id(run.id) + " deleted");
  delete_run(run.id, by, request.value("reason", "").substr(0, 500));
}

void site_core::delete_run(const std::string& id, const std::string& by,
                           const std::string& reason) {
  auto entry =
      record_entry("deletion", id, self_.history.of(id).project, {{"by", by}, {"reason", reason}});
  if (folder_.deleted.contains(id)) {
    self_.history.add(entry, now_);  // it is in the record already
  } else {
    record(std::move(entry));
  }
  log(site_effects::log::level::info, "run " + short_id(id) + " is deleted by " + by);
  unerased_.insert(id);
  if (runs_.contains(id)) reconcile(runs_.at(id));
}

void site_core::apply_retention() {
  if (!folder_.problem.empty()) return;
  for (const auto& id : self_.history.due(folder_.retention, now_)) {
    // After a restart, only the hub knows whether an interrupted run goes on.
    const bool is_over = self_.history.of(id).has_ended() ||
                         (hub_protocol_ > 0 && std::ranges::count(announced_, id) == 0);
    if (is_over && !runs_.contains(id)) delete_run(id, "policy.retention_days", "");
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
