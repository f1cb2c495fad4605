#include "actors/federation/simulation/federation_simulation.hpp"

#include <algorithm>

#include "actors/federation/simulation/simulated_federation.hpp"
#include "actors/network/peer/interface/peer_ticket.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

// What happens to a federation, and what must hold at the end.

std::string_view to_string(federation_invariant broken) {
  constexpr std::array texts{"ApprovedStart", "GatedRelease",  "BudgetKept",
                             "DecisionKept",  "NothingLost",   "ModelDelivered",
                             "RunEnds",       "GrantedAccess", "Assertion"};
  return texts.at(static_cast<std::size_t>(broken));
}

federation_outcome simulate_federation(std::uint64_t seed, removed_guard removed) {
  return simulated_federation(seed, removed).run();
}

simulated_federation::simulated_federation(std::uint64_t seed, removed_guard removed)
    : random_(messages::substream(seed, "federation")),
      rights_random_(messages::substream(seed, "rights")),
      record_random_(messages::substream(seed, "records")),
      last_round_crash_odds_(messages::substream(seed, "last round") % 4 == 0 ? 2 : 12),
      // Where many crash in the last round, the budget does not allow repeating it.
      budget_steps_(last_round_crash_odds_ == 2 ? rounds : 20),
      removed_(removed),
      sites_(3 + random_.below(3)) {
  auto next_key = [count = std::uint64_t{0}]() mutable {
    return identity_from(entropy_from_seed(++count));
  };
  authority_ = next_key();
  hub_key_ = next_key();
  auto& members = hub_disk_.members;
  for (const auto* name : {"lab", "student"}) {
    researchers_[name] = next_key();
    members.admit(name, {messages::to_hex(researchers_[name]->id().bytes()), "researcher", now_},
                  now_);
  }
  for (std::size_t i = 0; i < sites_.size(); ++i) {
    auto& site = sites_[i];
    site.name = "site" + std::to_string(i);
    site.key = next_key();
    site.is_manual = random_.below(3) == 0;
    members.admit(site.name, {messages::to_hex(site.key->id().bytes()), "site", now_}, now_);
  }
  if (rights_random_.below(2) == 0) add_projects();
  members.sign(*authority_);
  hub_backup_ = hub_disk_;
  if (messages::random_source extra(messages::substream(seed, "power cut")); extra.below(3) == 0)
    after(static_cast<wall_time>(extra.below(10'000)), [this] { roll_back_decision(); });
}

void simulated_federation::after(wall_time delay, std::function<void()> action) {
  agenda_.emplace(now_ + delay, std::move(action));
}

void simulated_federation::run_until(wall_time end) {
  while (!agenda_.empty() && agenda_.begin()->first <= end) {
    const auto next = agenda_.extract(agenda_.begin());
    now_ = next.key();
    next.mapped()();
  }
}

void simulated_federation::check(bool holds, federation_invariant invariant,
                                 const std::string& otherwise) {
  if (!holds && outcome_.violations.emplace(invariant, otherwise).second)
    note("VIOLATION: " + otherwise);
}

void simulated_federation::note(const std::string& text) {
  outcome_.trace += std::to_string(now_) + " -- " + text + '\n';
}

bool simulated_federation::crashes_now(process& one) {
  return one.effects_left > 0 && --one.effects_left == 0;
}

void simulated_federation::tick() {
  after(500, [this] { tick(); });
  step_hub(hub_events::time_passed{});
  for (auto& site : sites_) {
    const bool is_member = hub_disk_.members.members.at(site.name).role == "site";
    if (site.core && hub_ && site.session == 0 && random_.below(is_member ? 2 : 100) == 0)
      connect(site);
    if (removed_ != removed_guard::retries) step_site(site, site_events::time_passed{});
    if (random_.below(6) == 0) act_as_steward(site);
  }
  for (auto& entry : runs_) train(entry.second);
}

void simulated_federation::act_as_steward(simulated_site& site) {
  if (site.disk_is_full || !site.core) return;
  const auto& decisions = site.disk.history.decisions();
  if (decisions.has_gap) {
    reconcile_ledger(site);
    return append(site, {{"type", "reconciliation"}}, false);
  }
  for (const auto& [id, run] : runs_) {
    if (!site.is_manual || decisions.approved.contains("run-" + id) ||
        decisions.denied.contains(id) || site.disk.history.of(id).deleted ||
        site.disk.history.of(id).id.empty())
      continue;
    // After a restore, the steward decides again as before.
    append(site,
           record_entry(run.denied_by.contains(site.name) ? "denial" : "approval", id, "",
                        {{"needs", {"run-" + id}}}),
           false);
  }
}

void simulated_federation::reconcile_ledger(simulated_site& site) {
  if (!site.disk.files.contains("spending.json")) return;
  const spending_book signed_before(
      json::parse(site.disk.files["spending.json"]).at("claims").get<std::vector<json>>());
  for (const auto& entry : signed_before.claimed(site.name, "patients").entries)
    site.disk.steps = std::max(site.disk.steps, entry.steps);
}

void simulated_federation::submit() {
  submitted_run run;
  auto& plan = run.plan;
  plan.federation = messages::to_hex(authority_->id().bytes());
  plan.researcher = random_.below(2) == 0 ? "lab" : "student";
  plan.nonce = std::to_string(runs_.size());
  plan.dataset = "patients";
  if (!hub_disk_.members.projects.empty())
    plan.project = std::array{"", "heart", "heart", "brief"}.at(rights_random_.below(4));
  for (const auto& site : sites_) {
    if (hub_disk_.members.members.at(site.name).role != "site") continue;
    plan.peers[plan.sites.emplace_back(site.name)] = messages::to_hex(site.key->id().bytes());
  }
  if (plan.sites.size() < 2) return;
  plan.minimum = plan.sites.size() - random_.below((plan.sites.size() + 1) / 2);
  run.is_private = random_.below(2) == 0;
  run.stays_stopped = random_.below(3) == 0;
  if (plan.minimum == plan.sites.size() && random_.below(4) == 0)
    run.culprit = plan.sites[random_.below(plan.sites.size())];
  run.document = signed_json("plan 1", plan, *researchers_.at(plan.researcher));
  plan = run_plan::read(run.document);
  const auto id = plan.id;
  on_acknowledged_ = [this, id] {
    check(hub_disk_.runs.contains(id), federation_invariant::nothing_lost,
          "a run is acknowledged and not stored");
  };
  step_hub(hub_events::plans_submitted{{runs_.emplace(id, std::move(run)).first->second.document}});
}

void simulated_federation::command(const std::string& id, hub_events::run_commanded::action what) {
  const bool stops = what == hub_events::run_commanded::action::stop;
  const auto stored = stored_run(id);
  if (!stored) return;
  note((stops ? "stop " : "resume ") + short_id(id));
  on_acknowledged_ = [this, id, stops] {
    check(!stops || stored_run(id)->order.state == run_state::stopped,
          federation_invariant::nothing_lost, "a stop is acknowledged and not stored");
  };
  step_hub(hub_events::run_commanded{what, "lab", *stored});
}

void simulated_federation::change_decision() {
  using action = hub_events::run_commanded::action;
  auto& site = sites_[random_.below(sites_.size())];
  const auto kind = random_.below(12);
  if (kind < 2 && !hub_process_.disk_is_full) {
    auto& members = hub_disk_.members;
    const auto name = kind == 0 || random_.below(3) > 0 ? "student" : site.name;
    note("remove " + name);
    members.remove(name, now_);
    members.sign(*authority_);
    return step_hub(hub_events::roster_changed{members});
  }
  if (runs_.empty()) return;
  auto& [id, run] =
      *std::next(runs_.begin(), static_cast<std::ptrdiff_t>(random_.below(runs_.size())));
  if (kind < 4 && !site.disk_is_full) {
    note(site.name + " denies " + short_id(id));
    run.denied_by.insert(site.name);
    append(site, record_entry("denial", id, "", {{"reason", "no"}}), false);
    if (rights_random_.below(2) == 0) {  // independent faults hardly ever make a site forget it
      after(1500, [this, &site, denied = id] {
        if (!has_faults_) return;
        note("site restore (" + site.name + ')');
        restore_site(site);
        if (!runs_.at(denied).stays_stopped) command(denied, action::resume);
      });
    }
  } else if (kind < 8) {
    command(id, action::stop);
  } else if (!run.stays_stopped) {
    command(id, action::resume);
  }
}

void simulated_federation::restore_hub() {
  crash_hub();
  hub_disk_ = hub_backup_;
  held_denials_.clear();
}

void simulated_federation::restore_site(simulated_site& site) {
  crash_site(site);
  site.disk = site.backup;
  for (const auto& denial : hub_disk_.denials) {
    if (denial.first == site.name) held_denials_.insert(denial);
  }
}

/// The hub forgets a decision on an active run, and restarted sites know only what they stored.
/// Independent faults hardly ever meet like this.
void simulated_federation::roll_back_decision() {
  submit();
  hub_backup_ = hub_disk_;
  const auto delay = static_cast<wall_time>(random_.below(3000));
  after(delay, [this] { change_decision(); });
  after(delay + static_cast<wall_time>(random_.below(2000)), [this] {
    ++outcome_.counts["power cut"];
    note("power cut, and hub restore");
    restore_hub();
    for (auto& site : sites_) {
      if (random_.below(4) > 0) crash_site(site);
    }
  });
}

void simulated_federation::inject_fault() {
  constexpr std::array kinds{"hub crash", "site crash",  "lost session", "full disk",
                             "backup",    "hub restore", "site restore", "changed table"};
  const auto kind = random_.below(kinds.size());
  auto& site = sites_[random_.below(sites_.size())];
  ++outcome_.counts[kinds[kind]];
  note(std::string(kinds[kind]) + " (" + site.name + ')');
  process& either = random_.below(3) == 0 ? hub_process_ : site;
  const auto soon = static_cast<wall_time>(random_.below(4000));
  if (kind == 0) hub_process_.effects_left = 1 + random_.below(20);
  if (kind == 1) site.effects_left = 1 + random_.below(20);
  if (kind == 2) cut(site);
  if (kind == 3) {
    either.disk_is_full = true;
    hub_disk_faults_ += &either == &hub_process_ ? 1 : 0;
    after(soon, [&either] { either.disk_is_full = false; });
  } else if (kind == 4) {
    hub_backup_ = hub_disk_;
    site.backup = site.disk;
  } else if (kind == 5) {
    restore_hub();
  } else if (kind == 6) {
    restore_site(site);
  } else if (kind == 7) {
    site.has_file = false;
    site.examples = random_.below(2) == 0 ? 1 + random_.below(smallest_cell - 1) : 40;
    after(soon, [&site] { site.has_file = true; });
  }
}

void simulated_federation::check_end() {
  using enum federation_invariant;
  const auto& members = hub_disk_.members;
  const auto is_member = [&](const std::string& name) {
    return members.members.at(name).role != "removed";
  };
  for (const auto& site : sites_) {
    check(!is_member(site.name) || members.covers(site.core->members()), decision_kept,
          "the hub lacks a removal that " + site.name + " knows");
  }
  check_deletions();
  for (const auto& [id, run] : runs_) {
    const auto stored = stored_run(id);
    const auto name = "run " + short_id(id);
    check(!stored || !stored->order.is_active(), run_ends, name + " has not ended");
    const bool has_finished = stored && stored->order.state == run_state::finished;
    const bool may_go_on = !run.stays_stopped && run.denied_by.empty() && !hindered_.contains(id) &&
                           !hindered_.contains(run.plan.project) &&
                           is_member(run.plan.researcher) &&
                           std::ranges::all_of(run.plan.sites, is_member);
    for (const auto& site : sites_) {
      const auto folder = site.disk.runs.find(id);
      if (folder == site.disk.runs.end() || !folder->second.report || !may_go_on || has_finished)
        continue;
      const bool takes_part =
          stored ? stored->involves(site.name) : !folder->second.result.is_null();
      check(!takes_part, model_delivered,
            (name + " has no result, though its last round is on the disk of ").append(site.name));
    }
    if (!stored || stored->order.state != run_state::failed || !may_go_on) continue;
    const bool was_relayed = std::ranges::any_of(stored->statuses, [](const auto& one) {
      return one.second.reason.starts_with(public_sentence(run_cause::stopped_elsewhere));
    });
    check(!was_relayed || stored->reason.find(run.culprit) != std::string::npos, run_ends,
          name + " names another site than the one that failed");
  }
}

federation_outcome simulated_federation::run() try {
  constexpr wall_time faulty_time = 40'000;
  constexpr wall_time quiet_time_max = 900'000;
  const auto sometime = [this] { return static_cast<wall_time>(random_.below(faulty_time)); };
  start_hub();
  for (auto& site : sites_) start_site(site);
  tick();
  for (auto left = 2 + random_.below(4); left > 0; --left)
    after(sometime() * 2 / 3, [this] { submit(); });
  for (auto left = random_.below(16); left > 0; --left)
    after(sometime(), [this] { inject_fault(); });
  for (auto left = random_.below(6); left > 0; --left)
    after(sometime(), [this] { change_decision(); });
  for (const auto action :
       {&simulated_federation::decide_and_restore, &simulated_federation::delete_as_researcher}) {
    if (record_random_.below(2) == 0)
      after(static_cast<wall_time>(record_random_.below(faulty_time)),
            [this, action] { (this->*action)(); });
  }
  run_until(now_ + faulty_time);
  has_faults_ = false;
  const auto settle = [&] {
    const auto is_quiet = [this] {
      return hub_ && hub_->queue().runs.empty() &&
             std::ranges::all_of(sites_, [this](const auto& site) {
               return site.core &&
                      (site.session != 0 || hub_disk_.members.members.at(site.name).role != "site");
             });
    };
    int quiet = 0;
    for (const auto end = now_ + quiet_time_max; quiet < 2 && now_ < end;
         quiet = is_quiet() ? quiet + 1 : 0)
      run_until(now_ + 6000);
  };
  hub_process_.effects_left = 0;
  for (auto& site : sites_) site.effects_left = 0;
  // Then researchers resume what has ended, and after that post again what the hub has lost.
  for (const bool posts_again : {false, true}) {
    on_acknowledged_ = [] {};
    for (const auto& [id, run] : runs_) {
      if (posts_again && !run.stays_stopped && !stored_run(id) && !hub_disk_.deleted.contains(id))
        step_hub(hub_events::plans_submitted{{run.document}});
    }
    settle();
    for (const auto& [id, run] : runs_) {
      if (!run.stays_stopped) command(id, hub_events::run_commanded::action::resume);
    }
    settle();
    check_end();
  }
  for (const auto& entry : runs_) {
    const auto stored = stored_run(entry.first);
    ++outcome_.counts[stored ? "run " + to_string(stored->order.state) : "run unknown to the hub"];
  }
  return outcome_;
} catch (const std::exception& error) {
  check(false, federation_invariant::assertion, error.what());
  return outcome_;
}

}  // namespace starling::actors::federation
