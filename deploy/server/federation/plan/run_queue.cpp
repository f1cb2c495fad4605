#include "deploy/server/federation/plan/run_queue.hpp"

#include <algorithm>

#include "deploy/server/federation/plan/run_results.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

names run_record::in_state(std::initializer_list<std::string_view> states) const {
  auto found = sites();
  std::erase_if(found, [&](const auto& site) {
    return std::ranges::count(states, statuses.contains(site) ? statuses.at(site).state : "") == 0;
  });
  return found;
}

void run_record::enter(const std::string& state, const std::string& why) {
  if (state == "waiting") {
    ++order.attempt;
    std::erase_if(statuses, [](const auto& one) { return one.second.state != "finished"; });
  }
  order.state = state;
  reason = why;
  changed = true;
  disturbed = false;
  news.push_back(why.empty() ? state : state + ": " + why);
}

json run_record::summary() const {
  const auto first =
      statuses.contains(sites().front()) ? statuses.at(sites().front()) : run_status();
  return {{"id", order.id},       {"name", plan.label},      {"researcher", plan.researcher},
          {"kind", plan.kind},    {"dataset", plan.dataset}, {"sites", sites()},
          {"state", order.state}, {"reason", reason},        {"round", first.round},
          {"curve", first.curve}, {"phases", first.phases},  {"slowest", first.slowest}};
}

run_record* run_queue::find(const std::string& id) {
  const auto found =
      std::ranges::find_if(runs, [&](const auto& run) { return run.order.id == id; });
  return found == runs.end() ? nullptr : &*found;
}

void run_queue::disconnect(const std::string& site) {
  online_.erase(site);
  for (auto& run : runs) {
    if (run.order.state == "waiting") run.statuses.erase(site);
    if (run.order.state != "running" || std::ranges::count(run.sites(), site) == 0) continue;
    run.disturbed = true;
    run.news.push_back(site + ": disconnected");
  }
}

void run_queue::report(const std::string& site, run_status status) {
  auto* run = find(status.id);
  if (run == nullptr || status.attempt != run->order.attempt ||
      std::ranges::count(run->sites(), site) == 0)
    return;
  const names states{"pending", "denied", "ready", "running", "failed", "finished"};
  require(std::ranges::count(states, status.state) > 0 && status.curve.size() <= curve_points_max &&
              status.phases.size() <= 3 && actors::as_text(status.approval).size() <= 1024,
          "invalid status");
  if (!run->plan.peers.contains(status.slowest)) status.slowest.clear();
  if (status.state == "ready" || status.state == "finished")
    std::ignore = run->plan.signed_by_site("approval 1", site, status.approval);
  if (status.state == "finished") {
    const auto result =
        run->plan.signed_by_site("site result 1", site, status.result).get<site_result>();
    run->plan.require_selection(result.sites);
    require_files(result.files);
  }
  status.reason = messages::printable(status.reason.substr(0, 1000));
  auto& known = run->statuses[site];
  if (known.state != status.state)
    run->news.push_back(site + ": " + status.state +
                        (status.reason.empty() ? "" : ": " + status.reason));
  known = std::move(status);
}

void run_queue::apply(const roster& current) {
  for (auto& run : runs) {
    if (!current.has(run.plan.researcher, run.plan.signer, "researcher"))
      run.enter("failed", run.plan.researcher + " has been removed");
    for (const auto& site : run.sites()) {
      if (current.has(site, run.plan.peers.at(site), "site")) continue;
      if (!run.order.sites.empty()) run.enter("failed", site + " has been removed");
      run.statuses[site].state = "denied";
      run.statuses[site].reason = "it has been removed";
    }
  }
}

std::string run_queue::explain(const run_record& run, const names& sites) const {
  std::map<std::string, names> by_reason;
  for (const auto& site : sites) {
    const auto status = run.statuses.find(site);
    const bool known = status != run.statuses.end();
    by_reason[known && !status->second.reason.empty() ? status->second.reason
              : !online_.contains(site)               ? "offline"
              : known                                 ? "busy with other runs"
                                                      : "no answer yet"]
        .push_back(site);
  }
  std::string text;
  for (const auto& [why, who] : by_reason)
    text += (text.empty() ? "" : "; ") + messages::listed(who) + ": " + why;
  return text.substr(0, 4000);
}

void run_queue::try_start(run_record& run, std::map<std::string, std::size_t>& busy) const {
  const auto denied = run.in_state({"denied"});
  if (run.sites().size() - denied.size() < run.plan.minimum)
    return run.enter("denied", explain(run, denied));
  const auto willing = run.in_state({"ready", "finished"});
  auto awaited = run.in_state({"", "pending"});
  bool must_wait = willing.size() < run.plan.minimum ||
                   (!run.order.sites.empty() && willing.front() != run.sites().front());
  for (const auto& site : awaited)
    must_wait = must_wait || (online_.contains(site) && !run.statuses.contains(site));
  for (const auto& site : run.in_state({"ready"})) {
    if (online_.contains(site) && busy[site] < online_.at(site)) continue;
    must_wait = true;
    awaited.push_back(site);
  }
  run.reason = explain(run, awaited.empty() ? denied : awaited);
  if (must_wait) return;
  if (run.order.sites.empty()) run.order.sites = willing;
  for (const auto& site : willing) run.order.approvals[site] = run.statuses[site].approval;
  for (const auto& site : run.sites()) ++busy[site];
  run.enter("running", "");
  watch(run);
}

void run_queue::watch(run_record& run) const {
  const auto finished = run.in_state({"finished"});
  const auto failed = run.in_state({"failed", "denied", "pending"});
  const auto working = run.in_state({"", "ready", "running"});
  auto offline = working;
  std::erase_if(offline, [this](const auto& site) { return online_.contains(site); });
  run.reason = explain(run, offline);
  const bool settled =
      working.empty() || (offline == working && finished.size() >= run.plan.minimum);
  if (settled && are_enough(run.plan, run.sites(), finished)) return run.enter("finished", "");
  const bool can_restart = finished.empty() || run.plan.kind == "evaluation";
  // A ServerApp would go on without the clients that it has lost.
  if (run.disturbed && can_restart && (!failed.empty() || run.plan.kind == "flower"))
    return run.enter("waiting", "a connection was lost");
  const bool hopeless = can_restart && run.sites().size() - failed.size() < run.plan.minimum;
  if (hopeless || working.empty()) run.enter("failed", explain(run, failed));
}

void run_queue::step() {
  std::map<std::string, std::size_t> busy;
  for (auto& run : runs) {
    if (run.order.state == "running") watch(run);
    if (run.order.state != "running") continue;
    for (const auto& site : run.sites()) ++busy[site];
  }
  for (auto& run : runs) {
    if (run.order.state == "waiting") try_start(run, busy);
  }
}

}  // namespace starling::deploy::federation
