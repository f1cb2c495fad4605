#include "actors/federation/site/site_core.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>

#include "actors/federation/site/score_gate.hpp"
#include "messages/assertion.hpp"
#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"
#include "optimizers/privacy/accounting/gaussian_steps.hpp"

namespace starling::actors::federation {

// One run at a site, from its order to its result.

namespace {

constexpr wall_time retry_after = 1000;

std::string start_path(const std::string& run) {
  return "runs/" + run + "/run.json";
}

}  // namespace

void review_budget(double epsilon, const std::vector<double>& others, double budget) {
  for (const double other : others) epsilon = std::hypot(epsilon, other);
  std::ostringstream text;
  text << "with the earlier and parallel runs, it would exceed the data set's privacy budget of "
       << budget;
  require(budget == 0 || epsilon <= budget, text.str());
}

void site_core::hear(const run_order& order) {
  const bool is_known = runs_.contains(order.id);
  if (order.state == run_state::stopped && is_known && !self_.history.of(order.id).deleted) {
    auto& decided = self_.decisions[order.id];
    decided.stopped_attempt = order.attempt;
    decided.stop = as_text(order.stop).size() <= 1024 ? order.stop : json();
    store_decisions(order.id);
  }
  // A restored hub has to end the run before it can delete it.
  if (!order.is_active()) confirm_deletion(order.id, self_.history.of(order.id).deletion);
  if (!order.is_active() ||
      (!order.sites.empty() && std::ranges::count(order.sites, self_.name) == 0))
    return is_known ? forget(runs_.at(order.id)) : void();
  require(is_known || runs_.size() < 2 * active_runs_max, "there are too many runs");
  auto& run = runs_[order.id];
  const bool is_other =
      !run.is_ordered || run.order.plan != order.plan || run.order.sites != order.sites;
  if (!run.is_ordered || run.order.plan != order.plan) {
    run.known.reset();
    run.reviewing = 0;
    run.plan = {};
  }
  if (run.order.attempt != order.attempt) run.was_ready = false;
  const bool begins = run.order.state == run_state::waiting && order.state == run_state::running;
  if (begins && self_.history.decisions().latest.contains(order.id)) run.has_waited = true;
  if (is_other || run.order.attempt != order.attempt || order.state != run_state::running) {
    halt(run);
    run.status = {};
  }
  run.order = order;
  run.is_ordered = true;
  run.is_reported = false;
  reconcile(run);
}

void site_core::forget(local_run& run) {
  if (!run.is_ordered) return;
  halt(run);
  run.is_ordered = false;
  run.retry_at = 0;
  const auto state = run.status.state;
  if (state == site_state::unknown || state == site_state::pending || state == site_state::ready ||
      state == site_state::running)
    report(run, site_state::stopped);
}

release_terms site_core::final_terms(const local_run& run) {
  auto terms = run.known.value().review.terms;
  if (traits_of(run.plan.kind).origin != result_origin::first_site) return terms;
  for (const auto& site : run.order.sites) {
    // A hub that has spoilt an approval since the start gets the plan's minimum, which no site
    // exceeds.
    auto needed = run.plan.minimum;
    rejection_by([&] {
      needed = run.plan
                   .signed_by_site(
                       "approval 1", site,
                       run.order.approvals.contains(site) ? run.order.approvals.at(site) : json())
                   .value("minimum_sites", std::size_t{0});
    });
    terms.minimum_sites = std::max(terms.minimum_sites, needed);
  }
  return terms;
}

json site_core::approval_of(const std::string& run) const {
  const auto found = runs_.find(run);
  const auto minimum_sites = found != runs_.end() && found->second.known
                                 ? found->second.known->review.terms.minimum_sites
                                 : 0;
  return signed_json("approval 1",
                     {{"plan", run},
                      {"direct", self_.direct},
                      {"minimum_sites", minimum_sites},
                      {"agreement", messages::to_hex(self_.key->agreement().public_key().bytes())}},
                     *self_.key);
}

void site_core::report(local_run& run, site_state state, const std::string& reason) {
  auto& status = run.status;
  const bool is_news = status.state != state || status.reason != reason;
  if (!is_news && run.is_reported) return;
  run.is_reported = true;
  status.id = run.order.id;
  status.attempt = run.order.attempt;
  status.state = state;
  status.reason = reason;
  status.approval =
      state == site_state::ready || state == site_state::finished ? approval_of(status.id) : json();
  if (state != site_state::failed) status.cause.clear();
  if (state != site_state::denied) status.stop = status.denial = nullptr;
  if (state == site_state::ready && run.order.state == run_state::waiting)
    run.was_ready = is_greeted();
  status.is_obstructed = state == site_state::pending && !awaits_approval(run);
  record_status(run);
  if (state != site_state::stopped) send(status);
  if (!is_news) return;
  const bool is_warning = state == site_state::denied || state == site_state::failed;
  if (state == site_state::denied) ++rejected_;
  out_.emplace_back(site_effects::log{
      is_warning ? site_effects::log::level::warning : site_effects::log::level::info,
      "run " + short_id(status.id) + ": " + to_string(state) +
          (reason.empty() ? "" : ": " + reason),
      status.id, status.round});
}

void site_core::fail(local_run& run, const attribution& why, int status) {
  release_failure(why, status, run.known ? run.known->review.terms : release_terms(), run.status);
  run.is_reported = false;
  const auto reason = std::exchange(run.status.reason, {});
  report(run, site_state::failed, reason);
}

task_id site_core::assign(local_run& run, work next) {
  STARLING_ASSERT(run.doing == work::none && next != work::none, "a run gets a second task");
  run.doing = next;
  return {run.order.id, run.task = ++tasks_};
}

site_core::local_run* site_core::waiting_for(const task_id& task) {
  const auto found = runs_.find(task.run);
  return found != runs_.end() && found->second.doing != work::none &&
                 found->second.task == task.number
             ? &found->second
             : nullptr;
}

void site_core::halt(local_run& run) {
  if (run.doing != work::hosting) return;
  run.doing = work::stopping;
  out_.emplace_back(site_effects::stop_host{{run.order.id, run.task}});
}

void site_core::reconcile_all(bool review_again) {
  for (auto& entry : runs_) {
    auto& run = entry.second;
    if (review_again && run.is_ordered) {
      run.reviewing = 0;
      if (run.doing == work::none) run.known.reset();
      if (run.doing != work::none && folder_.problem.empty()) request_review(run);
      if (run.status.state == site_state::denied) run.status.state = site_state::unknown;
    }
    reconcile(run);
  }
}

bool site_core::is_still_stopped(local_run& run) {
  const auto decided = self_.decisions.find(run.order.id);
  if (decided == self_.decisions.end() || decided->second.stopped_attempt == 0) return false;
  const auto& stop = decided->second.stop;
  const bool is_counted = !stop.is_null();
  if (is_counted ? verified_json("stop 1", stop).at("resumes") < run.order.resumes
                 : decided->second.stopped_attempt < run.order.attempt)
    return false;
  run.status.stop = stop;
  return true;
}

bool site_core::is_denied(local_run& run) {
  const auto& id = run.order.id;
  const auto signed_denial = run.order.denials.find(self_.name);
  const wall_time signed_at =
      signed_denial == run.order.denials.end()
          ? 0
          : run.plan.signed_by_site("denial 1", self_.name, signed_denial->second)
                .at("at")
                .get<wall_time>();
  const auto& steward = self_.history.decisions();
  if (!steward.denied.contains(id)) {
    auto known = self_.decisions.contains(id) ? self_.decisions.at(id) : run_decisions();
    if (known.denied > known.lifted && steward.approved.contains("run-" + id)) {
      known.lifted = self_.decisions.at(id).lifted = known.denied;
      store_decisions(id);
    }
    if (std::max(signed_at, known.denied) <= known.lifted) return false;
    record("denial", run,
           {{"by", "the site"}, {"reason", "the reason was lost when the site was restored"}});
  }
  auto& decided = self_.decisions[id];
  if (decided.denied <= decided.lifted || decided.denied < signed_at) {
    decided.denied = signed_at > decided.lifted ? signed_at : std::max(now_, decided.lifted + 1);
    store_decisions(id);
  }
  if (run.status.denial.is_null())
    run.status.denial = signed_json("denial 1", {{"plan", id}, {"at", decided.denied}}, *self_.key);
  return true;
}

bool site_core::awaits_approval(const local_run& run) const {
  return run.known && !has_gap() &&
         !std::ranges::all_of(run.known->review.needs, [this](const auto& need) {
           return self_.history.decisions().approved.contains(need);
         });
}

std::string site_core::obstacle_to(const local_run& run) const {
  const auto& review = run.known->review;
  if (has_gap()) return "its folder was restored, and its data steward must decide";
  if (awaits_approval(run))
    return self_.history.of(run.order.id).round > 0 || run.doing == work::hosting
               ? "its approval has been withdrawn"
               : "awaits approval";
  if (review.epsilon > 0 && is_behind(run.plan.dataset) && !self_.finished.contains(run.order.id) &&
      !run.known->has_report)
    return "its privacy ledger is behind what it has signed, and its data steward must decide";
  return {};
}

void site_core::reconcile(local_run& run) {
  if (!run.is_ordered) return;
  run.retry_at = 0;
  const auto why = rejection_by([&] {
    if (run.plan.id.empty()) {
      auto plan = run_plan::read(run.order.plan);
      require(plan.id == run.order.id, "the plan is not the one that the run's id stands for");
      run.plan = std::move(plan);
    }
    if (self_.history.of(run.order.id).researcher.empty() &&
        self_.members.has_had(run.plan.researcher, run.plan.signer))
      record(request_entry(run.plan, run.order.plan, self_.members));
    require(!self_.history.of(run.order.id).deleted, "it has been deleted at this site");
    require(!is_still_stopped(run), "it has been stopped, and not resumed");
    if (is_denied(run))
      throw std::invalid_argument("its data steward has denied it: " +
                                  self_.history.decisions().denied.at(run.order.id));
    run.plan.require_members(self_.members, {self_.name});
    if (!folder_.problem.empty() && run.doing == work::none)
      return report(run, site_state::pending,
                    "its site.yaml has an error, or its folder needs its steward");
    if (run.status.state != site_state::finished) {
      require_granted(run.plan, folder_.grants, self_.members);
      const auto last_day = last_day_of(run.plan.project, folder_.grants, self_.members);
      require(!has_passed(last_day, now_),
              "the project " + run.plan.project + " has ended on " + last_day);
    }
    if (!run.known) {
      const bool was_rejected = run.status.state == site_state::denied &&
                                run.status.denial.is_null() && run.status.stop.is_null();
      if (was_rejected) return report(run, site_state::denied, run.status.reason);
      if (run.reviewing == 0) request_review(run);
      return;
    }
    const auto obstacle = obstacle_to(run);
    if (obstacle.empty()) return follow_approved(run);
    run.has_waited = true;
    if (!awaits_approval(run) && !std::exchange(self_.decisions[run.order.id].was_restored, true))
      store_decisions(run.order.id);
    halt(run);
    report(run, site_state::pending, obstacle);
  });
  if (why.empty()) return;
  halt(run);
  report(run, site_state::denied, why);
}

double site_core::charge_of(const local_run& run) const {
  // A training stays within its epsilon over all its starts. Any other run draws new noise.
  const bool is_charged = run.plan.trains_in_swarm() && self_.history.of(run.order.id).epsilon > 0;
  return is_charged ? 0 : run.known->review.epsilon;
}

void site_core::mask_scores(const local_run& run, site_result& result) const {
  std::vector<messages::agreement_key> keys;
  for (const auto& site : run.plan.sites) {
    require(run.order.approvals.contains(site), site + " has not approved the run");
    const auto approval = run.plan.signed_by_site("approval 1", site, run.order.approvals.at(site));
    keys.push_back(
        messages::octets_from_hex<messages::agreement_key>(approval.value("agreement", ""))
            .value_or(messages::agreement_key()));
  }
  result.scores =
      masked_scores(std::move(result.scores), run.order.id, self_.key->agreement(), keys);
}

void site_core::request_review(local_run& run) {
  run.has_waited = false;
  out_.emplace_back(site_effects::review{{run.order.id, run.reviewing = ++tasks_}, run.plan});
}

bool site_core::differs_from_approval(const std::string& id,
                                      const site_events::reviewed& known) const {
  const auto& latest = self_.history.decisions().latest;
  const auto given = latest.find(id);
  return given != latest.end() && !given->second.scope.empty() &&
         given->second.scope != known.review.scope && known.earlier.starts == 0 &&
         std::ranges::contains(known.review.needs, "run-" + id) && !self_.finished.contains(id);
}

void site_core::follow_approved(local_run& run) {
  STARLING_ASSERT(run.known.has_value(), "a run is approved that has not been reviewed");
  const auto& review = run.known->review;
  if (run.has_waited && review.has_read_table && run.doing == work::none) {
    run.known.reset();  // the table may have changed while the run has waited
    return request_review(run);
  }
  require(review.objection.empty() || self_.finished.contains(run.order.id), review.objection);
  // Without its file, a review cannot name the columns, and the run waits anyway.
  if (!folder_.missing_files.contains(run.plan.dataset) &&
      differs_from_approval(run.order.id, *run.known)) {
    record("revocation", run,
           {{"by", "the site"},
            {"needs", names{"run-" + run.order.id}},
            {"reason", "what it would disclose has changed since it was shown"}});
    return reconcile(run);
  }
  follow_order(run);
}

void site_core::follow_order(local_run& run) {
  const auto& id = run.order.id;
  const auto state = run.status.state;
  if (run.doing == work::hosting) run.plan.require_members(self_.members, run.order.sites);
  if (run.doing == work::hosting || state == site_state::failed || state == site_state::finished)
    return report(run, state, run.status.reason);
  if (run.doing != work::none) return;
  if (self_.finished.contains(id)) {
    if (state != site_state::running)
      log(site_effects::log::level::warning,
          "run " + short_id(id) + " has finished here, and does not run again");
    return void(out_.emplace_back(site_effects::upload_result{assign(run, work::uploading)}));
  }
  if (run.known->has_report)
    return void(out_.emplace_back(site_effects::read_report{assign(run, work::reading), run.plan}));
  if (folder_.missing_files.contains(run.plan.dataset)) {
    const bool has_begun = run.order.state == run_state::running;
    return report(run, has_begun ? site_state::ready : site_state::pending,
                  "waits for the file of its data set");
  }
  if (run.known->review.epsilon > 0 && run.known->earlier.starts == 0) {
    std::vector<double> others{folder_.ledgers[run.plan.dataset].spent};
    for (const auto& entry : runs_) {
      const auto& other = entry.second;
      if (other.doing != work::none && other.known && other.plan.dataset == run.plan.dataset)
        others.push_back(other.known->review.epsilon);
    }
    review_budget(run.known->review.epsilon, others, folder_.budgets[run.plan.dataset]);
  }
  const double share = folder_.grants.at(run.plan.project).epsilon;
  require(share == 0 || self_.history.spent_by(run.plan.project) + charge_of(run) <= share + 1e-9,
          "with its earlier runs, the project would exceed its share of the privacy budget, " +
              optimizers::exact_text(share));
  run.order.state == run_state::running ? start(run) : report(run, site_state::ready);
}

void site_core::start(local_run& run) {
  const auto& order = run.order;
  auto record = run.known->earlier;
  run.plan.require_selection(order.sites);
  run.plan.require_members(self_.members, order.sites);
  for (const auto& site : order.sites) {
    require(record.sites.empty() || std::ranges::count(record.sites, site) > 0,
            "the run has begun with other sites");
    require(order.approvals.contains(site), site + " has not approved the run");
    std::ignore = run.plan.signed_by_site("approval 1", site, order.approvals.at(site));
  }
  STARLING_ASSERT(run.known.has_value(), "a run starts that has not been reviewed");
  // An attempt that was ordered before this session may rest on a restored ledger.
  const bool is_unreconciled = run.known->review.epsilon > 0 && !run.was_ready;
  if (record.attempt == order.attempt || is_unreconciled)
    return fail(run, {run_cause::interrupted});
  require(++record.starts <= (run.plan.trains_in_swarm() ? 1000 : 10),
          "it has been started too often for one approval");
  const auto busy = std::ranges::count_if(runs_, [](const auto& one) {
    return one.second.doing == work::recording || one.second.doing == work::hosting ||
           one.second.doing == work::stopping;
  });
  if (static_cast<std::size_t>(busy) >= folder_.parallel_runs) {
    run.retry_at = now_ + retry_after;
    return report(run, site_state::ready);
  }
  if (record.sites.empty()) record.sites = order.sites;
  record.plan = order.plan;
  record.disclosure = run.known->review.disclosure;
  record.attempt = order.attempt;
  run.known->earlier = record;
  run.began_again = false;
  double recorded = self_.history.spent_in_gaps();
  const auto& ledger = folder_.ledgers[run.plan.dataset];
  for (const auto& earlier : self_.history.runs()) {
    // A data set that is gone may have been renamed.
    if (earlier.dataset == run.plan.dataset || !folder_.ledgers.contains(earlier.dataset))
      recorded += earlier.epsilon;
  }
  if (folder_.grants.at(run.plan.project).epsilon > 0 && ledger.spent > recorded + 1e-6)
    log(site_effects::log::level::warning,
        "the ledger of " + run.plan.dataset +
            " has spent more epsilon than the site's record shows under that name; "
            "if the record was restored, lower the share of " +
            run.plan.project + " by what it has used since");
  this->record("access", run,
               {{"by", run.plan.researcher},
                {"dataset", run.plan.dataset},
                {"sites", order.sites},
                {"epsilon", charge_of(run)},
                {"isolated", run.known->review.is_isolated},
                {"disclosure", run.known->review.disclosure}});
  update_offer();
  assign(run, work::recording);
  out_.emplace_back(site_effects::store_file{start_path(order.id), as_text(record)});
}

void site_core::launch_host(local_run& run) {
  const auto decided = self_.decisions.find(run.order.id);
  const bool was_restored = decided != self_.decisions.end() && decided->second.was_restored;
  out_.emplace_back(site_effects::start_host{assign(run, work::hosting), run.plan, run.order,
                                             run.began_again, was_restored, run.smallest_cell,
                                             run.figure_rows});
  report(run, site_state::running);
}

void site_core::on(const site_events::file_stored& stored) {
  if (stored.problem.empty()) unstored_.erase(stored.path);
  if (std::exchange(store_problem_, stored.problem) != stored.problem && !stored.problem.empty())
    log(site_effects::log::level::error, stored.problem);
  for (auto& [id, run] : runs_) {
    if (run.doing != work::recording || stored.path != start_path(id)) continue;
    run.doing = work::none;
    stored.problem.empty() ? launch_host(run) : fail(run, {run_cause::write_failed});
  }
}

void site_core::on(site_events::reviewed& reviewed) {
  const auto found = runs_.find(reviewed.task.run);
  if (found == runs_.end() || found->second.reviewing != reviewed.task.number) return;
  auto& run = found->second;
  run.reviewing = 0;
  run.exchanged = reviewed.review.exchanged;
  run.smallest_cell = reviewed.review.smallest_cell;
  run.figure_rows = reviewed.review.terms.smallest_cell;
  if (run.known) {  // what it has done since is not in the answer
    if (reviewed.review.is_isolated && !run.known->review.is_isolated) halt(run);
    run.known->review = std::move(reviewed.review);
  } else {
    run.known = std::move(reviewed);
  }
  reconcile(run);
}

void site_core::on(const site_events::task_failed& failed) {
  const auto found = runs_.find(failed.task.run);
  if (failed.task.number == 0 && failed.is_temporary)
    unreturned_[failed.task.run] = now_ + retry_after;
  if (failed.task.number == 0 && !failed.is_temporary)
    log(site_effects::log::level::warning,
        "run " + short_id(failed.task.run) +
            ": its result cannot be returned to the hub: " + failed.why);
  if (found == runs_.end() || failed.task.number == 0) return;
  auto& run = found->second;
  const bool was_review = run.reviewing == failed.task.number;
  if (!was_review && waiting_for(failed.task) == nullptr) return;
  was_review ? void(run.reviewing = 0) : void(run.doing = work::none);
  if (!run.is_ordered) return;
  if (failed.is_temporary) {
    run.retry_at = now_ + retry_after;
  } else if (was_review) {
    halt(run);
    run.known.reset();
    run.status.stop = run.status.denial = nullptr;
    report(run, site_state::denied, messages::printable(failed.why).substr(0, 1000));
  } else {
    log(site_effects::log::level::error,
        "run " + short_id(run.order.id) + ": " + messages::printable(failed.why));
    fail(run, {failed.cause});
  }
}

void site_core::on(const site_events::host_progressed& progress) {
  auto* run = waiting_for(progress.task);
  if (run == nullptr || run->doing != work::hosting || !run->known) return;
  release_progress(progress.seen, run->known->review.terms, run->order.sites.front() == self_.name,
                   run->status);
  run->is_reported = false;
  report(*run, site_state::running);
}

void site_core::on(const site_events::host_ended& ended) {
  auto* waiting = waiting_for(ended.task);
  STARLING_ASSERT(waiting != nullptr, "a host ends that the site has not started");
  auto& run = *waiting;
  const bool was_stopped = std::exchange(run.doing, work::none) == work::stopping;
  if (!run.plan.runs_at_each_site())
    record("exchange", run,
           {{"rounds", ended.seen.round},
            {"sites", run.order.sites},
            {"sums", ended.sums},
            {"sent", run.exchanged}});
  if (was_stopped || !run.known || !run.is_ordered) {
    run.known.reset();  // its folder may have a report now
    run.reviewing = 0;
    return reconcile_all(false);
  }
  const auto& terms = run.known->review.terms;
  const auto& sites = run.order.sites.empty() ? run.known->earlier.sites : run.order.sites;
  release_progress(ended.seen, terms, sites.front() == self_.name, run.status);
  const auto cause = ended.why.cause;
  const bool misfits = cause == run_cause::sites_changed || cause == run_cause::other_checkpoint ||
                       cause == run_cause::data_changed;
  if (!ended.report && misfits && sites != run.known->earlier.sites && !run.known->has_report &&
      !std::exchange(run.began_again, true))
    return launch_host(run);
  auto written = ended.report;
  if (written && self_.decisions.contains(run.order.id))
    written->was_restored = self_.decisions.at(run.order.id).was_restored;
  auto result = written ? release_result(ended.seen, *written, terms) : messages::failure{cause};
  if (result && terms.is_masked && !rejection_by([&] { mask_scores(run, *result); }).empty())
    result = messages::failure{run_cause::no_agreement};
  if (result) {
    run.known->has_report = run.plan.trains_in_swarm();
    result->plan = run.order.id;
    result->sites = ended.report->sites.empty() ? sites : ended.report->sites;
    std::ranges::copy_if(
        run.known->earlier.sites, std::back_inserter(result->left),
        [&](const auto& site) { return std::ranges::count(result->sites, site) == 0; });
    out_.emplace_back(site_effects::store_result{assign(run, work::signing), *std::move(result),
                                                 final_terms(run)});
  } else {
    fail(run, {result.error(), ended.why.subject}, ended.status);
  }
  reconcile_all(false);  // others may have waited for room
}

void site_core::on(const site_events::result_stored& stored) {
  auto* run = waiting_for(stored.task);
  STARLING_ASSERT(run != nullptr && run->doing == work::signing,
                  "a result is stored that the site has not released");
  self_.finished.insert(stored.task.run);
  run->doing = work::none;
  if (run->status.state == site_state::unknown) run->status.state = site_state::running;
  reconcile(*run);
}

void site_core::on(const site_events::result_uploaded& uploaded) {
  const auto result = verified_json("site result 1", uploaded.document).get<site_result>();
  auto* run = waiting_for(uploaded.task);
  auto status = run != nullptr ? run->status : run_status();
  status.result = uploaded.document;
  status.notes = result.notes;
  if (result.figures.contains("rounds"))
    status.round = static_cast<std::uint64_t>(result.figures.at("rounds"));
  if (result.sites.front() == self_.name) status.curve = result.curve;
  if (run != nullptr) run->doing = work::none;
  if (run != nullptr && run->is_ordered) {
    run->status = std::move(status);
    return report(*run, site_state::finished);
  }
  status.id = uploaded.task.run;
  status.state = site_state::finished;
  status.approval = approval_of(status.id);
  send(recovered_message{uploaded.plan, std::move(status)});
}

}  // namespace starling::actors::federation
