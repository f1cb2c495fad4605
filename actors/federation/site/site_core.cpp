#include "actors/federation/site/site_core.hpp"

#include <algorithm>

namespace starling::actors::federation {

constexpr wall_time resend_rosters_after = 3000;

// The session with the hub, the folder, and what the two reveal of each other.

using site_level = site_effects::log::level;

std::vector<site_effect> site_core::step(site_event event, wall_time now) {
  now_ = now;
  const bool is_quiet = std::holds_alternative<site_events::file_stored>(event) ||
                        std::holds_alternative<site_events::host_progressed>(event);
  if (const auto why = rejection_by([&] { std::visit([this](auto& one) { on(one); }, event); });
      !why.empty())
    on(site_events::message_malformed{why});
  std::erase_if(runs_, [](const auto& one) {
    return !one.second.is_ordered && one.second.doing == work::none;
  });
  erase_deleted();
  if (!is_quiet && !out_.empty()) publish();
  return std::exchange(out_, {});
}

void site_core::send(site_message message) {
  if (session_) out_.emplace_back(site_effects::send{*session_, std::move(message)});
}

void site_core::store(std::string path, std::string content) {
  unstored_[path] = content;
  out_.emplace_back(site_effects::store_file{std::move(path), std::move(content)});
}

void site_core::store_decisions(const std::string& run) {
  store("decisions/" + run, as_text(self_.decisions.at(run)));
}

void site_core::log(site_level severity, std::string text) {
  out_.emplace_back(site_effects::log{severity, std::move(text)});
}

void site_core::on(site_events::connected joined) {
  on(site_events::disconnected{});
  session_ = joined.session;
  if (std::abs(joined.clock_offset_seconds) >= 30)
    log(site_level::warning,
        "this clock and the hub's differ by " + std::to_string(joined.clock_offset_seconds) + " s");
}

void site_core::on(site_events::disconnected /*left*/) {
  session_.reset();
  greeting_ = greeting::awaited;
  for (auto& entry : runs_) {
    entry.second.was_ready = false;
    if (entry.second.plan.kind == run_kind::flower)
      halt(entry.second);  // its ServerApp would go on alone
  }
}

void site_core::on(site_events::message_heard& heard) {
  if (greeting_ == greeting::outdated) return;
  std::visit([this](const auto& message) { hear(message); }, heard.message);
}

void site_core::on(const site_events::message_malformed& malformed) {
  ++rejected_;
  log(site_level::warning, "a message of the hub is rejected: " + malformed.why);
}

void site_core::hear(const roster_message& rosters) {
  auto& known = self_.members;
  roster offered;
  for (const auto& document : rosters.documents)
    offered.absorb(roster::read(document, self_.authority));
  const bool hub_is_behind = !offered.covers(known) || (offered.version <= known.version &&
                                                        offered.document != known.document);
  if (hub_is_behind) {  // it may have been restored
    for (const auto& document : known.documents()) send(roster_message{{document}});
    log(site_level::warning, "the hub's roster " + std::to_string(offered.version) +
                                 " lacks what roster " + std::to_string(known.version) +
                                 " has; the two are merged");
  }
  // A hub whose disk is full cannot merge them at once.
  resend_rosters_at_ = offered.covers(known) ? 0 : now_ + resend_rosters_after;
  bool has_changed = false;
  for (const auto& document : rosters.documents)
    has_changed = known.absorb(roster::read(document, self_.authority)) || has_changed;
  if (!has_changed) return;
  // A crash between the two leaves more than either roster has.
  store("rosters.json", as_text({{"rosters", known.documents()}}));
  store("roster.json", as_text(known.document));
  record_projects();
  reconcile_all(true);
}

void site_core::hear(const spending_message& spending) {
  bool is_news = false;
  for (const auto& document : spending.documents)
    is_news = spending_.add(spending_claim::read(document)) || is_news;
  if (!is_news) return;
  store("spending.json", as_text({{"claims", spending_.documents()}}));
  update_offer();
  reconcile_all(false);
}

void site_core::hear(const welcome_message& welcome) {
  if (welcome.protocol < protocol_version) {
    greeting_ = greeting::outdated;
    session_.reset();
    for (auto& entry : runs_) forget(entry.second);
    return log(site_level::error, "the hub at " + self_.url + ' ' + outdated_peer_text);
  }
  log(site_level::info, "connected to " + self_.url + " as " + self_.name);
  greeting_ = greeting::accepted;
  announced_ = welcome.active;
  for (auto& [id, run] : runs_) {
    if (std::ranges::count(welcome.active, id) == 0) forget(run);
  }
  record_missed_ends();
  if (const auto why = rejection_by([&] { record_gap(welcome.record_head); }); !why.empty())
    on(site_events::message_malformed{why});
  // The hub counts a site once it has its offer, and by then it has what the site knows.
  for (auto& message : spending_.messages()) send(std::move(message));
  list_runs();
  send(offer_);
  invitation_ = welcome.worker;
  out_.emplace_back(site_effects::take_invitation{has_gap() ? "" : invitation_});
}

void site_core::list_runs() {
  finished_message all{{self_.finished.begin(), self_.finished.end()}};
  all.runs.resize(std::min(all.runs.size(), offered_results_max));
  for (const auto& run : self_.history.runs()) {
    if (all.runs.size() + all.others.size() + all.deleted.size() == offered_results_max) break;
    if (!run.deleted && !self_.finished.contains(run.id)) all.others.push_back(run.id);
    if (!run.deletion.is_null()) all.deleted.push_back(run.id);
  }
  send(std::move(all));
}

void site_core::hear(const link_message& link) {
  const auto run = runs_.find(link.run);
  if (run != runs_.end() && run->second.doing == work::hosting)
    out_.emplace_back(site_effects::answer_link{link});
}

void site_core::hear(const wanted_message& wanted) {
  for (const auto& id : wanted.runs) {
    if (self_.finished.contains(id) && !has_gap())
      out_.emplace_back(site_effects::upload_result{{id, 0}});
  }
  for (const auto& id : wanted.receipts) confirm_deletion(id, self_.history.of(id).deletion);
}

bool site_core::is_behind(const std::string& dataset) const {
  const auto ledger = folder_.ledgers.find(dataset);
  return ledger != folder_.ledgers.end() &&
         !missing_steps(ledger->second, spending_.claimed(self_.name, dataset)).empty();
}

void site_core::update_offer() {
  record_gap_of_ledgers();
  std::map<std::string, double> shares;
  site_offer offer{{}, folder_.parallel_runs, protocol_version, self_.version, folder_.catalogue};
  // Until the steward has looked, the hub must keep the head that shows the gap.
  if (!has_gap() && decided_ > 0)
    offer.record_head = record_claim{tree_.head(decided_), self_.history.spent()}.sign(*self_.key);
  for (const auto& [name, grant] : folder_.grants) {
    if (grant.epsilon > 0) shares[name] = self_.history.spent_by(name);
    if (!name.empty())
      offer.projects[name] = {grant.datasets, grant.allow, grant.epsilon,
                              self_.history.spent_by(name)};
  }
  for (const auto& [name, ledger] : folder_.ledgers) {
    const auto claimed = spending_.claimed(self_.name, name);
    if (!missing_steps(claimed, ledger).empty()) {
      auto claim = spending_claim::sign(self_.name, name, ledger, *self_.key, shares);
      spending_message news{{claim.document}};
      spending_.add(std::move(claim));
      store("spending.json", as_text({{"claims", spending_.documents()}}));
      if (is_greeted()) send(std::move(news));
    }
    offer.datasets[name] = {folder_.without_own_budget.contains(name) ? 0 : folder_.budgets[name],
                            is_behind(name) ? std::max(ledger.spent, claimed.spent) : ledger.spent};
    if (is_behind(name) && offer_.datasets[name] != offer.datasets[name]) {
      log(site_level::warning, "the privacy ledger of " + name +
                                   " is behind what this site has signed; nothing runs "
                                   "until `starling site reconcile`");
    }
  }
  if (std::exchange(offer_, offer) != offer && is_greeted()) send(offer);
}

void site_core::on(site_events::folder_read& read) {
  const auto before = std::exchange(folder_, std::move(read.state));
  if (folder_.problem != before.problem && !folder_.problem.empty())
    log(site_level::error, folder_.problem + "; no run starts until that is corrected");
  if (folder_.problem.empty())
    record(record_entry("policy", "", "", {{"content", folder_.policy}}));
  record_projects();
  if (folder_.catalogue != before.catalogue)
    record(record_entry("catalogue", "", "", {{"content", folder_.catalogue}}));
  update_offer();
  reconcile_all(folder_.policy != before.policy || folder_.grants != before.grants ||
                folder_.missing_files != before.missing_files);
}

void site_core::on(site_events::time_passed /*tick*/) {
  for (const auto& [path, content] : unstored_)
    out_.emplace_back(site_effects::store_file{path, content});
  for (auto& entry : runs_) {
    auto& run = entry.second;
    const bool has_expired =
        run.status.state != site_state::denied &&
        has_passed(last_day_of(run.plan.project, folder_.grants, self_.members), now_);
    if (has_expired || (run.retry_at != 0 && run.retry_at <= now_)) reconcile(run);
  }
  apply_retention();
  if (resend_rosters_at_ != 0 && resend_rosters_at_ <= now_ && session_ && is_greeted()) {
    resend_rosters_at_ = now_ + resend_rosters_after;
    for (const auto& document : self_.members.documents()) send(roster_message{{document}});
  }
  std::erase_if(unreturned_, [this](const auto& entry) {
    if (entry.second > now_) return false;
    // Without a session, the hub asks again in the next one.
    if (session_) out_.emplace_back(site_effects::upload_result{{entry.first, 0}});
    return true;
  });
}

json site_core::row_of(const local_run& run) const {
  json row = self_.history.of(run.order.id);
  row.update({{"id", run.order.id},
              {"is_active", true},
              {"state", run.status.state},
              {"reason", run.status.reason},
              {"round", run.status.round}});
  if (run.status.state == site_state::pending && run.known && awaits_approval(run))
    row.update({{"disclosure", run.known->review.disclosure},
                {"needs", run.known->review.needs},
                {"scope", run.known->review.scope},
                {"sweep", sha256(run.plan.signer + run.plan.nonce)}});
  return row;
}

void site_core::publish() {
  auto pending = json::array();
  for (const auto& entry : runs_) {
    if (entry.second.status.state == site_state::pending && awaits_approval(entry.second))
      pending.push_back(row_of(entry.second));
  }
  if (std::exchange(pending_, pending) == pending) return;
  // First, so that whoever hears from the hub that a run is pending can approve it at once.
  store("pending.json", as_text({{"runs", pending}}));
  std::rotate(out_.begin(), out_.end() - 1, out_.end());
}

json site_core::view() const {
  auto rows = json::array();
  for (const auto& entry : runs_) {
    if (entry.second.is_ordered) rows.push_back(row_of(entry.second));
  }
  const auto& past = self_.history.runs();
  const auto rows_max = rows.size() + 20;
  for (auto one = past.rbegin(); one != past.rend() && rows.size() < rows_max; ++one) {
    if (!runs_.contains(one->id) || !runs_.at(one->id).is_ordered) rows.push_back(*one);
  }
  std::string problem = folder_.problem;
  if (problem.empty() && greeting_ == greeting::outdated)
    problem = std::string("the hub ") + outdated_peer_text;
  if (problem.empty() && has_gap()) problem = gap_problem;
  for (const auto& entry : folder_.ledgers) {
    if (problem.empty() && is_behind(entry.first))
      problem = "the privacy ledger of " + entry.first +
                " is behind what this site has signed; run `starling site reconcile`";
  }
  json all = offer_;
  all.erase("record_head");
  all.update({{"name", self_.name},
              {"connected", is_greeted()},
              {"problem", problem},
              {"rejected", rejected_},
              {"runs", rows}});
  return all;
}

}  // namespace starling::actors::federation
