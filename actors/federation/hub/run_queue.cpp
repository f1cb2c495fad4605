#include "actors/federation/hub/run_queue.hpp"

#include <algorithm>

#include "actors/core/reports/run_event.hpp"
#include "actors/federation/format/run_results.hpp"
#include "messages/assertion.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::actors::federation {

namespace {

bool is_transition(run_state from, run_state to) {
  const bool is_active = from == run_state::waiting || from == run_state::running;
  switch (to) {
    case run_state::running:
    case run_state::denied:
      return from == run_state::waiting;
    case run_state::failed:
    case run_state::stopped:
      return is_active;
    case run_state::waiting:
    case run_state::finished:
      break;
  }
  return from != run_state::finished;
}

bool has_stalled(run_record& run, wall_time now) {
  if (!run.stalled_since) run.stalled_since = now;
  return now - *run.stalled_since >= run_queue::patience;
}

}  // namespace

bool run_record::involves(const std::string& site) const {
  return std::ranges::count(sites(), site) > 0;
}

names run_record::in_state(std::initializer_list<site_state> states) const {
  auto found = sites();
  std::erase_if(found, [&](const auto& site) {
    return std::ranges::count(states, statuses.contains(site) ? statuses.at(site).state
                                                              : site_state::unknown) == 0;
  });
  return found;
}

bool run_record::has_result() const {
  const auto finished = in_state({site_state::finished});
  return are_enough(plan, sites(), finished) ||
         std::ranges::any_of(finished, [this](const auto& site) {
           return plan.trains_in_swarm() && are_enough(plan, sites(), statuses.at(site).cosigners);
         });
}

void run_record::enter(run_state state, const std::string& why) {
  STARLING_ASSERT(is_transition(order.state, state), "a run cannot enter this state from its own");
  if (state == run_state::waiting) {
    ++order.attempt;
    std::erase_if(statuses,
                  [](const auto& one) { return one.second.state != site_state::finished; });
  }
  order.state = state;
  reason = why;
  changed = ends_links = true;
  disturbed = false;
  stalled_since.reset();
  news.push_back({to_string(state) + (why.empty() ? "" : ": " + why),
                  state == run_state::failed || state == run_state::denied});
}

void run_record::take(const std::string& site, run_status status) {
  require(status.state != site_state::unknown && status.state != site_state::stopped &&
              status.curve.size() <= curve_points_max && status.phases.size() <= 3 &&
              status.notes.size() <= 100 && as_text(status.approval).size() <= 1024 &&
              status.cause.size() <= 64,
          "invalid status");
  if (!plan.peers.contains(status.slowest)) status.slowest.clear();
  if (status.state == site_state::ready || status.state == site_state::finished)
    std::ignore = plan.signed_by_site("approval 1", site, status.approval);
  if (status.state == site_state::finished) {
    const auto result =
        plan.signed_by_site("site result 1", site, status.result).get<site_result>();
    plan.require_selection(result.sites);
    require_files(result.files);
  }
  status.reason = messages::printable(status.reason.substr(0, 1000));
  status.stop = status.denial = nullptr;  // the order keeps these
  auto& known = statuses[site];
  for (auto& note : status.notes) {
    note = messages::printable(note.substr(0, 500));
    if (std::ranges::count(known.notes, note) == 0)
      news.push_back({(site + ": warning: ").append(note)});
  }
  if (known.state != status.state)
    news.push_back({site + ": " + to_string(status.state) +
                    (status.reason.empty() ? "" : ": " + status.reason)});
  known = std::move(status);
}

void run_record::change_tags(const names& added, const names& removed) {
  auto next = tags;
  for (const auto& tag : removed) next.erase(tag);
  for (const auto& tag : added) {
    require(!tag.empty() && tag.size() <= 64 && messages::printable(tag) == tag,
            "a tag has 1 to 64 bytes of printable text");
    next.insert(tag);
  }
  require(next.size() <= 32, "a run has at most 32 tags");
  tags = std::move(next);
  changed = true;
}

json run_record::summary() const {
  const auto first =
      statuses.contains(sites().front()) ? statuses.at(sites().front()) : run_status();
  auto round = first.round;
  for (const auto& [site, status] : statuses) {
    if (first.round == 0) round = std::max(round, status.round);
  }
  return {{"id", order.id},         {"name", plan.label},      {"researcher", plan.researcher},
          {"kind", plan.kind},      {"dataset", plan.dataset}, {"sites", sites()},
          {"state", order.state},   {"reason", reason},        {"round", round},
          {"curve", first.curve},   {"phases", first.phases},  {"slowest", first.slowest},
          {"recovered", recovered}, {"project", plan.project}, {"tags", tags},
          {"submitted", submitted}, {"ended", ended()},        {"started_from", plan.started_from}};
}

run_record* run_queue::find(const std::string& id) {
  const auto found =
      std::ranges::find_if(runs, [&](const auto& run) { return run.order.id == id; });
  return found == runs.end() ? nullptr : &*found;
}

void run_queue::disconnect(const std::string& site) {
  online_.erase(site);
  for (auto& run : runs) {
    if (run.order.state == run_state::waiting) run.statuses.erase(site);
    if (run.order.state != run_state::running || !run.involves(site)) continue;
    run.disturbed = true;
    run.news.push_back({site + ": disconnected"});
  }
}

namespace {

bool can_go_on_with(const run_record& run, const names& sites) {
  return sites.size() >= run.plan.minimum && run.in_state({site_state::finished}).empty();
}

}  // namespace

void run_queue::apply(const roster& current) {
  for (auto& run : runs) {
    if (run.order.is_active() && !current.has(run.plan.researcher, run.plan.signer, "researcher"))
      run.enter(run_state::failed, run.plan.researcher + " has been removed");
    for (const auto& site : names(run.sites())) {
      if (!run.order.is_active() || current.has(site, run.plan.peers.at(site), "site")) continue;
      run.statuses[site].state = site_state::denied;
      run.statuses[site].reason = "it has been removed";
      if (run.order.sites.empty()) continue;
      auto rest = run.order.sites;
      std::erase(rest, site);
      const bool goes_on = can_go_on_with(run, rest);
      if (goes_on) run.order.sites = rest;
      if (goes_on) run.order.approvals.erase(site);
      run.enter(goes_on ? run_state::waiting : run_state::failed, site + " has been removed");
    }
  }
}

std::string run_queue::explain(const run_record& run, const names& sites) const {
  std::map<std::string, names> by_reason;
  for (const auto& site : sites) {
    const auto status = run.statuses.find(site);
    const bool known = status != run.statuses.end();
    by_reason[known && !status->second.reason.empty()       ? status->second.reason
              : is_outdated(run.plan.peers.at(site))        ? outdated_peer_text
              : !online_.contains(site)                     ? "offline"
              : !known                                      ? "no answer yet"
              : status->second.state != site_state::running ? "busy with other runs"
              : status->second.round == 0                   ? "has not reached its first round"
                                                            : "has not ended"]
        .push_back(site);
  }
  std::string text;
  for (const auto& [why, who] : by_reason)
    text += (text.empty() ? "" : "; ") + messages::listed(who) + ": " + why;
  return text.substr(0, 4000);
}

void run_queue::try_start(run_record& run, std::map<std::string, std::size_t>& busy,
                          wall_time now) {
  // A site fails while the run waits if it cannot return the result of an earlier attempt.
  const auto denied = run.in_state({site_state::denied, site_state::failed});
  const auto end =
      run.in_state({site_state::failed}).empty() ? run_state::denied : run_state::failed;
  const auto willing = run.in_state({site_state::ready, site_state::finished});
  auto awaited = run.in_state({site_state::unknown, site_state::pending});
  const bool is_answered = std::ranges::none_of(awaited, [&](const auto& site) {
    return online_.contains(site) && !run.statuses.contains(site);
  });
  if (is_answered && !run.order.sites.empty() && run.has_result() &&
      (awaited.empty() || has_stalled(run, now)))
    return run.enter(run_state::finished, "");
  // Once a run has begun, a site that has yet to answer may have its result.
  if (run.sites().size() - denied.size() < run.plan.minimum &&
      (is_answered || run.order.sites.empty()))
    return run.enter(end, explain(run, denied));
  // A check needs only one site, but is meant to answer for each that is willing.
  const bool awaits_steward =
      run.plan.kind == run_kind::check && std::ranges::any_of(awaited, [&](const auto& site) {
        return run.statuses.contains(site) && !run.statuses.at(site).is_obstructed;
      });
  bool must_wait = willing.size() < run.plan.minimum || !is_answered || awaits_steward;
  const bool lacks_first =
      !must_wait && !run.order.sites.empty() && willing.front() != run.sites().front();
  if (lacks_first && can_go_on_with(run, willing) && has_stalled(run, now)) {
    const auto why = "it goes on without " + run.sites().front();
    run.order.sites = willing;
    run.order.approvals.clear();
    return run.enter(run_state::waiting, why);
  }
  if (lacks_first && std::ranges::count(denied, run.sites().front()) > 0 &&
      !can_go_on_with(run, willing))
    return run.enter(end, explain(run, denied));
  for (const auto& site : run.in_state({site_state::ready})) {
    if (online_.contains(site) && busy[site] < online_.at(site)) continue;
    must_wait = true;
    awaited.push_back(site);
  }
  run.reason = explain(run, awaited.empty() ? denied : awaited);
  if (must_wait || lacks_first) return;
  if (run.order.sites.empty()) run.order.sites = willing;
  for (const auto& site : willing) run.order.approvals[site] = run.statuses[site].approval;
  for (const auto& site : run.sites()) ++busy[site];
  last_start_[run.plan.researcher] = ++starts_;
  run.enter(run_state::running, "");
  watch(run, now);
}

void run_queue::watch(run_record& run, wall_time now) const {
  const auto finished = run.in_state({site_state::finished});
  const auto failed = run.in_state({site_state::failed, site_state::denied, site_state::pending});
  const auto working = run.in_state({site_state::unknown, site_state::ready, site_state::running});
  auto offline = working;
  std::erase_if(offline, [this](const auto& site) { return online_.contains(site); });
  run.reason = explain(run, offline);
  if (run.has_result() && offline == working &&
      (working.empty() || finished.size() >= run.plan.minimum || has_stalled(run, now)))
    return run.enter(run_state::finished, "");
  const auto cause_at = [&](const std::string& site) {
    return run_cause_named(run.statuses.at(site).cause);
  };
  const bool was_interrupted = std::ranges::count(failed, run_cause::interrupted, cause_at) > 0;
  const bool can_restart = finished.empty() || run.plan.runs_at_each_site();
  // A ServerApp would go on without the clients that it has lost.
  if ((run.disturbed || was_interrupted) && can_restart &&
      (!failed.empty() || run.plan.kind == run_kind::flower))
    return run.enter(run_state::waiting, "a connection was lost");
  const bool hopeless = can_restart && run.sites().size() - failed.size() < run.plan.minimum;
  if (!hopeless && !working.empty()) return;
  // A site that has only lost the others is not named while one of those may still say why.
  auto at_fault = failed;
  std::erase_if(at_fault,
                [&](const auto& site) { return follows_from_other_hosts(cause_at(site)); });
  if (at_fault.empty() && !working.empty() && !has_stalled(run, now)) return;
  run.enter(run_state::failed, explain(run, !at_fault.empty()  ? at_fault
                                            : !working.empty() ? working
                                                               : failed));
}

void run_queue::step(wall_time now) {
  std::map<std::string, std::size_t> busy;
  std::map<std::string, std::size_t> queued;  // by researcher
  std::vector<std::tuple<std::size_t, std::uint64_t, std::size_t, run_record*>> turns;
  for (auto& run : runs) {
    if (run.order.state == run_state::running) watch(run, now);
    const auto& who = run.plan.researcher;
    if (run.order.state == run_state::waiting)
      turns.emplace_back(queued[who]++, last_start_[who], turns.size(), &run);
    if (run.order.state != run_state::running) continue;
    for (const auto& site : run.sites()) ++busy[site];
  }
  std::ranges::sort(turns);
  for (const auto& turn : turns) try_start(*std::get<run_record*>(turn), busy, now);
}

}  // namespace starling::actors::federation
