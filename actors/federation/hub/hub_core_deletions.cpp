#include "actors/federation/hub/hub_core.hpp"

#include <algorithm>

namespace starling::actors::federation {

// The deletion of runs, and the sites' receipts.

namespace {

/// A run that sites have brought back has the time of its return.
wall_time since(const run_record& run) {
  return run.recovered ? 0 : run.submitted;
}

void require_request(const deleted_run& run, const roster& members, wall_time now) {
  const auto request = deletion_request::read(run.request);
  require(request.run == run.id, "the request to delete is for another run");
  request.require_right(members, run.project, run.researcher, now + 1);
}

}  // namespace

void hub_core::erase(const hub_events::run_commanded& command) {
  const auto& id = command.stored.order.id;
  if (queue_.find(id) != nullptr) {
    out_.emplace_back(hub_effects::answer{
        hub_effects::answer::outcome::wrong_state,
        "cannot delete run " + short_id(id) + ", which waits or runs; stop it first"});
    return;
  }
  owes_answer_ = true;
  auto run = deleted_run::of(command.stored.plan, command.deletion);
  if (!run.request.is_null()) require_request(run, roster_, now_);
  out_.emplace_back(hub_effects::log{
      hub_effects::log::level::info,
      "run " + short_id(id) + ": deleted by " + (command.by.empty() ? "the operator" : command.by),
      id});
  erase(run);
}

void hub_core::on(const hub_events::deletion_repeated& repeated) {
  owes_answer_ = true;
  auto run = repeated.stored;
  if (run.request.is_null()) {
    run.request = repeated.request;
    require_request(run, roster_, now_);
  }
  for (const auto& [name, entry] :
       roster_.members) {  // without the plan, any site may have the run
    if (run.researcher.empty() && entry.role == "site") run.receipts[name];
  }
  erase(run);
}

void hub_core::on(const hub_events::run_erased& erased) {
  unerased_.erase(erased.run);
  if (!erased.was_unknown) return;
  // Without its plan, only their own lists say which other sites have it.
  for (const auto& [site, one] : sessions_) {
    if (std::ranges::count(one.listed.runs, erased.run) +
            std::ranges::count(one.listed.others, erased.run) >
        0)
      out_.emplace_back(hub_effects::look_up_results{site, {}, {erased.run}});
  }
}

void hub_core::on(hub_events::time_passed /*tick*/) {
  constexpr wall_time erase_again_after = 5000;
  if (now_ < erase_again_at_) return;
  erase_again_at_ = now_ + erase_again_after;
  for (const auto& entry : unerased_) out_.emplace_back(hub_effects::erase_run{entry.second});
}

void hub_core::erase(const deleted_run& run) {
  auto& pending = unerased_.try_emplace(run.id, run).first->second;
  if (pending.request.is_null()) pending.request = run.request;
  for (const auto& [site, receipt] : run.receipts) {
    if (auto& known = pending.receipts[site]; known.is_null()) known = receipt;
  }
  out_.emplace_back(hub_effects::erase_run{pending});
  for (const auto& [site, receipt] : run.receipts) {
    if (!run.request.is_null() && receipt.is_null() && sessions_.contains(site))
      tell(site, deletion_message{run.request});
  }
}

void hub_core::take_receipt(const std::string& site, const receipt_message& message,
                            const std::optional<run_record>& stored) {
  const auto request = deletion_request::read(message.request);
  require(read_receipt(message.receipt, site, roster_) == request.run &&
              !request.author(roster_).empty(),
          "the receipt is not for a researcher's request");
  if (auto* queued = queue_.find(request.run)) {  // the site confirms again when the run has ended
    request.require_right(roster_, queued->plan.project, queued->plan.researcher, since(*queued));
    if (queued->order.is_active()) stop(*queued, "it was deleted before the hub was restored");
    queued->changed = true;
    return;
  }
  if (stored) {
    request.require_right(roster_, stored->plan.project, stored->plan.researcher, since(*stored));
    warn("run " + short_id(request.run) + " was deleted before the hub was restored, as " + site +
         " remembers");
  }
  auto run = stored ? deleted_run::of(stored->plan, message.request)
                    : deleted_run{request.run, message.request};
  run.receipts[site] = message.receipt;
  erase(run);
}

}  // namespace starling::actors::federation
