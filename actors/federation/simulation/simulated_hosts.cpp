#include "actors/federation/simulation/simulated_federation.hpp"

#include <algorithm>

namespace starling::actors::federation {

// Stand-ins for the hosts of a training in a star.

void simulated_federation::start_host(simulated_site& site, const site_effects::start_host& order) {
  using enum federation_invariant;
  const auto& id = order.task.run;
  const auto& run = runs_.at(id);
  const auto what = site.name + " starts " + short_id(id);
  const auto& files = site.disk.files;
  const auto& decisions = site.disk.history.decisions();
  const auto record = files.find("runs/" + id + "/run.json");
  check(record != files.end() && json::parse(record->second).at("attempt") == order.order.attempt &&
            (!site.is_manual || decisions.approved.contains("run-" + id)),
        approved_start, what + " without a stored approval");
  check(!(run.stays_stopped && site.disk.stops.contains(id)), decision_kept,
        what + ", whose stop it has stored");
  check(!decisions.denied.contains(id) && !held_denials_.contains({site.name, id}), decision_kept,
        what + ", which its steward has denied");
  check(site.core->members().has(run.plan.researcher, run.plan.signer, "researcher"), decision_kept,
        what + " for a removed researcher");
  check(site.disk.runs[id].result.is_null(), nothing_lost, what + ", which has finished there");
  check(!site.hosts.contains(id), nothing_lost, what + " twice");
  check_access(site, run.plan);
  check_record(site, what);
  site.hosts[id] = {order, {}, now_};
}

void simulated_federation::end_host(simulated_site& site, const std::string& id, run_cause cause) {
  const auto found = site.hosts.find(id);
  if (found == site.hosts.end() || std::exchange(found->second.is_ending, true)) return;
  // Those that only hear of a failure often end before the one that has failed.
  answer(site, cause == run_cause::stopped_elsewhere ? 50 : 800, [&site, id, cause] {
    const auto ended = std::move(site.hosts.extract(id).mapped());
    const auto report = cause == run_cause::unspecified ? site.disk.runs[id].report : std::nullopt;
    return site_events::host_ended{
        ended.order.task, ended.seen, report, {cause, secret_cell}, report ? 0 : 1};
  });
}

void simulated_federation::train(submitted_run& run) {
  constexpr wall_time return_within = 20'000;
  const auto& id = run.plan.id;
  const auto record = hub_disk_.runs.find(id);
  std::vector<simulated_site*> linked;
  for (auto& site : sites_) {
    const auto own = site.hosts.find(id);
    if (own == site.hosts.end() || own->second.is_ending) continue;
    check_access(site, run.plan);
    if (now_ - own->second.last_round > return_within) {
      end_host(site, id, run_cause::hosts_gone);
    } else if (site.session != 0 && record != hub_disk_.runs.end() &&
               record->second.at("order").at("state") == "running" &&
               record->second.at("order").at("attempt") == own->second.order.order.attempt) {
      linked.push_back(&site);
    }
  }
  if (linked.size() < run.plan.minimum ||
      linked.front()->hosts.at(id).order.order.sites.front() != linked.front()->name)
    return;
  if (std::ranges::count(linked, run.culprit, &simulated_site::name) > 0) {
    for (auto* site : linked)
      end_host(*site, id,
               site->name == run.culprit ? run_cause::small_cell : run_cause::stopped_elsewhere);
    return;
  }
  close_round(run, linked, linked.front()->disk.runs[id].checkpoint + 1);
}

void simulated_federation::close_round(submitted_run& run,
                                       const std::vector<simulated_site*>& taking_part,
                                       std::uint64_t round) {
  const auto& id = run.plan.id;
  for (auto* site : taking_part) {
    if (!run.is_private) break;
    auto known = run.known_steps[site->name]["hub"];
    for (const auto* other : taking_part)
      known = std::max(known, run.known_steps[site->name][other->name]);
    check(site->disk.steps >= known, federation_invariant::budget_kept,
          site->name + " spends privacy, though others know that its ledger is behind");
    if (site->disk.steps >= budget_steps_ || site->disk_is_full)
      return end_host(*site, id,
                      site->disk_is_full ? run_cause::disk_full : run_cause::budget_spent);
  }
  host_report report{{{"rounds", rounds}}, {{"sites", json::array()}, {"signers", json::array()}}};
  report.sites = taking_part.front()->hosts.at(id).order.order.sites;
  for (const auto* site : taking_part) {
    report.record["sites"].push_back({{"rounds", round}, {"state", "finished"}});
    report.record["signers"].push_back(site->name);
  }
  for (auto* site : taking_part) site->disk.steps += run.is_private ? 1 : 0;
  for (auto* site : taking_part) {
    if (!site->hosts.contains(id)) continue;  // it has crashed meanwhile
    auto& own = site->hosts.at(id);
    own.last_round = now_;
    own.seen.see(
        {.what = run_event::kind::warning, .why = {run_cause::no_row_matches, secret_cell}});
    own.seen.see({.what = run_event::kind::round_closed,
                  .round = round,
                  .loss = static_cast<double>(site->examples),
                  .examples = site->examples});
    if (round < rounds) {
      if (!site->disk_is_full) site->disk.runs[id].checkpoint = round;
      step_site(*site, site_events::host_progressed{own.order.task, own.seen});
    } else if (random_.below(last_round_crash_odds_) == 0 && has_faults_) {
      if (random_.below(2) == 0 && !site->disk_is_full) site->disk.runs[id].report = report;
      crash_site(*site);
    } else {
      if (!site->disk_is_full) site->disk.runs[id].report = report;
      end_host(*site, id, site->disk_is_full ? run_cause::disk_full : run_cause::unspecified);
    }
  }
}

}  // namespace starling::actors::federation
