#include "actors/network/agreement/run_agreement.hpp"

#include <algorithm>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/identity/run_identity.hpp"
#include "actors/core/jury/defence.hpp"
#include "actors/core/plan/quorum.hpp"
#include "actors/core/reports/search_run.hpp"
#include "actors/core/task/crowd.hpp"
#include "actors/network/agreement/agreement_outcome.hpp"
#include "actors/privacy/privacy_account_driver.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

using messages::time_point;

namespace {

bool has_spent_privacy_budget(const plan& run) {
  const auto refusal = run.privacy ? run.privacy->refusal() : std::nullopt;
  return refusal && refusal->cause == optimizers::ledger_error::kind::over_budget;
}

/// A host's model combines those of its nodes, so half of them are enough to corrupt it.
std::vector<host_statement> weighted_for_model(const plan& run, std::vector<host_statement> all) {
  if (!has_one_model(run) || run.liars_tolerated({run.options.rounds.max}) == 0) return all;
  for (auto& one : all) one.weight = (one.weight + 1) / 2;
  return all;
}

bool stopped_early(const agreed_record& record) {
  return static_cast<stop_reason>(record.stopped_by) != stop_reason::rounds_done;
}

/// Whether Byzantine nodes alone may have made this model, because so few hosts have reported one.
bool lacks_honest_witness(const plan& run, std::vector<host_statement> reports,
                          const std::string& model_hash) {
  reports = weighted_for_model(run, std::move(reports));
  const auto liars = run.liars_tolerated({run.options.rounds.max});
  if (liars_among(run, reports) == liars) return false;
  std::erase_if(reports, [&](const auto& one) { return one.record->model_hash != model_hash; });
  return total_weight(reports) <= liars;
}

/// How many nodes must have reported before a host takes such a model. An f that is a share of the
/// nodes is here a share of the sites' nodes, since no other report counts.
std::size_t reports_needed(const plan& run) {
  const messages::round_number last{run.options.rounds.max};
  const auto among_sites = run.live.rules->at(last)->claims_doubted(nodes_of_sites(run.options));
  return 2 * std::min(run.liars_tolerated(last), among_sites) + 1;
}

/// Whether a host that is still to sign reaches one whose report has not come here. It may wait for
/// that report for as long as this host would wait for its signature.
bool may_others_await_reports(const host_table& hosts) {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    if (!hosts[i].report || hosts[i].signature) continue;
    const auto& sites = hosts[i].report->record.sites;
    for (std::size_t other = 0; other < sites.size(); ++other) {
      if (sites[other].state == "finished" && !hosts[other].report) return true;
    }
  }
  return false;
}

}  // namespace

run_agreement::run_agreement(std::shared_ptr<const plan> shared)
    : plan_(std::move(shared)),
      here_(plan_->home->here()),
      one_model_(has_one_model(*plan_)),
      hosts_(plan_),
      evaluations_(hosts_.size()),
      models_(plan_) {
  if (one_model_ && plan_->graph->aggregators() > 0) root_ = plan_->home->root();
  if (plan_->has_backup_roots())
    root_candidates_ = plan_->home->root_candidates(plan_->options.hosts);
}

/// A host has the whole of `hosts.finish_within` to reconnect, and again to go on.
void run_agreement::note_connection(const host_event& event, time_point now) {
  constexpr unsigned changes_max = 4;  // so that no host can delay the end for ever
  if (running() || aborted_ || !hosts_[event.host].expected ||
      ++connection_changes_[event.host] > changes_max)
    return;
  models_.note_connection(event.host, hosts_[event.host].connected, now);
  if (due_ && hosts_.is_awaited(event.host))
    due_ = std::max(*due_, now + plan_->options.hosts.finish_within);
}

void run_agreement::hear(const host_event& event, time_point now) {
  const auto message = hosts_.hear(event);
  if (event.what != host_event::kind::message) note_connection(event, now);
  if (!message) return;
  if (message->what == agreement_message::evaluation) {
    evaluations_.add(event.host, message->number,
                     {message->loss.value(), message->accuracy.value(), message->size});
  } else if (message->what == agreement_message::progress) {
    hear_progress(*message, now);
  } else if ((message->what == agreement_message::request ||
              message->what == agreement_message::chunk) &&
             models_.receive(event.host, *message, now) && due_ &&
             !(phase_ == phase::reporting && !one_model_)) {
    due_ = std::max(*due_, now + plan_->options.hosts.finish_within);
  }
}

void run_agreement::share_evaluation(std::uint64_t round,
                                     const evaluation_pool::figures& measured) {
  agreement_message message{.what = agreement_message::evaluation,
                            .number = round,
                            .size = measured.examples,
                            .loss = measured.loss,
                            .accuracy = measured.accuracy};
  std::vector<bool> present;
  for (std::size_t i = 0; i < hosts_.size(); ++i) present.push_back(hosts_.is_reachable(i));
  hosts_.protect_figures(message, present);
  evaluations_.add(here_, round, {message.loss.value(), message.accuracy.value(), message.size});
  for (const auto backup : root_candidates_) {
    if (backup != root_ && hosts_[backup].connected) hosts_.send(message, backup);
  }
  if (root_ != here_) hosts_.send(message, follows_root() ? root_ : std::nullopt);
}

bool run_agreement::has_evaluations(std::uint64_t round) const {
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const bool expected = hosts_.weight(i) > 0 && hosts_.is_reachable(i) && !hosts_[i].report;
    if (expected && !evaluations_.has_passed(i, round)) return false;
  }
  return true;
}

evaluation_pool::figures run_agreement::pooled(std::uint64_t round, bool with_absent) const {
  if (const auto* totals = hosts_.totals()) {
    auto all = totals->of_round(round, plan_->liars_tolerated({round}));
    all.mean.is_stale = !sites_outside(all.included).empty();
    return all.mean;
  }
  std::vector<bool> counted;
  std::size_t sites = 0;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const bool there = i == here_ || hosts_.is_reachable(i) || evaluations_.has_passed(i, round);
    counted.push_back((hosts_.weight(i) > 0 || root_ == i) && (there || with_absent));
    if (there && hosts_.weight(i) > 0) ++sites;
  }
  if (sites == 0) counted[here_] = true;
  return evaluations_.pooled(
      round, counted,
      std::min(plan_->liars_tolerated({round}), (std::max<std::size_t>(sites, 1) - 1) / 2));
}

/// The reports of the sites that have a result of their own.
std::vector<host_statement> run_agreement::candidates() const {
  auto all = hosts_.statements(&host_table::entry::report);
  std::erase_if(all,
                [](const auto& one) { return one.weight == 0 || one.record->model_hash.empty(); });
  return all;
}

/// Whether half of the nodes that are there, and more than may lie, have reported.
bool run_agreement::has_majority() const {
  weighted_quorum there{.weights = std::vector<std::size_t>(hosts_.size()),
                        .tie = tie_rule::passes};
  member_set reported(hosts_.size());
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    reported[i] = hosts_[i].report.has_value();
    if (reported[i] || i == here_ || hosts_.is_reachable(i)) there.weights[i] = hosts_.weight(i);
  }
  const auto weight = there.weight_of(reported);
  return weight == there.total() ||
         (there.is_met(reported) && weight > plan_->liars_tolerated({plan_->options.rounds.max}));
}

std::optional<stop_reason> run_agreement::decided_elsewhere() const {
  if (root_ == here_ || follows_root()) {
    const auto& report = hosts_[*root_].report;
    return report ? std::optional(static_cast<stop_reason>(report->record.stopped_by))
                  : std::nullopt;
  }
  const auto all = candidates();
  if (all.empty() || !has_majority()) return std::nullopt;
  const auto record = middle_record(all);
  const bool has_own_end = !aims_at_one_model() && plan_->nodes_here() > 0;
  if (has_own_end && !stopped_early(record)) return std::nullopt;
  return static_cast<stop_reason>(record.stopped_by);
}

void run_agreement::watch_others(time_point now) {
  const auto decided = decided_elsewhere();
  if (!decided) return due_.reset();
  if (!due_ || (now >= *due_ && any_working(*plan_) && decided == stop_reason::rounds_done))
    due_ = now + plan_->options.hosts.finish_within / 2;
  // A host that was away at the end gets the best point's value with its next heartbeat.
  if (plan_->search && plan_->nodes_here() > 0 && !plan_->search->has_last_status() && now < *due_)
    return;
  const bool only_votes = !root_candidates_.empty() && plan_->nodes_here() == 0;
  if (now >= *due_ || (follows_root() && (only_votes || decided != stop_reason::rounds_done)))
    phase_ = phase::overtaken;
}

void run_agreement::finish(const run_result& own, bool behind, time_point now) {
  own_.stopped_by = own.stopped_by;
  // Such a root ends regularly with its last closed round, so its leaves need that result too.
  if (root_ == here_ && own.stopped_by == stop_reason::quorum_lost && own.rounds > 0 &&
      has_spent_privacy_budget(*plan_)) {
    own_.stopped_by = stop_reason::privacy_budget;
    behind = false;
  }
  own_.rounds = own.rounds;
  own_.best_round = own.best_round;
  own_.model = own.model;
  own_.loss = own.loss;
  const auto hash = plan_->split ? own.model_hash : models_.hold(own.model);
  if (!behind || !one_model_) own_.model_hash = hash;
  if (behind) offer_ = {};  // its models are of an earlier round
  due_ = now + plan_->options.hosts.finish_within;
  phase_ = phase::reporting;
  if (announce_stop(now)) return;
  if (!own_.succeeded()) return withdraw();
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const bool may_return = plan_->home->speaks_with(i) && !plan_->options.hosts.list[i].is_seat();
    hosts_.expect(
        i, may_return && hosts_[i].spoke && (hosts_[i].connected || !plan_->presence->gone(i)));
  }
  if (!term_ || root_ != here_) return;
  hosts_.replicate({.term = term_->number,
                    .round = own.rounds,
                    .model = own.model,
                    .best = {own.best_round},
                    .stopped_by = static_cast<std::uint8_t>(own_.stopped_by)});
}

void run_agreement::withdraw() {
  auto message = hosts_.own_report(own_);
  message.what = agreement_message::withdrawal;
  message.returns =
      (own_.stopped_by == stop_reason::interrupted || aborted_) && plan_->presence->will_return();
  record_ = message.record;
  for (auto& site : record_.sites) site.rounds = std::min(site.rounds, record_.rounds);
  hosts_.send(std::move(message));
  phase_ = phase::done;
}

/// A root that signed now would not start again, and hosts without a connection would never get the
/// result. From its checkpoint it can finish the run with them.
bool run_agreement::signs_after_restart() const {
  const auto& options = plan_->options;
  if (phase_ != phase::reporting || is_stopping() || root_ != here_ || !needs_majority(*plan_) ||
      !options.checkpoint.automatic || !plan_->presence->will_return())
    return false;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (hosts_.is_awaited(i) && !hosts_.is_reachable(i)) return true;
  }
  return is_held();
}

void run_agreement::abort() {
  if (signs_after_restart()) {
    own_.stopped_by = stop_reason::interrupted;
    withdraw();
  }
  aborted_ = true;
  for (std::size_t i = 0; i < hosts_.size(); ++i) hosts_.give_up_on(i);
}

/// Waits without a limit while those who decide are there and will end by themselves.
bool run_agreement::await_decision(time_point now) {
  const bool decided =
      follows_root() ? hosts_[*root_].report.has_value() : root_ == here_ || has_majority();
  const bool depends_on_others = !decided && aims_at_one_model() && !is_stopping();
  bool will_end = false;
  for (std::size_t i = 0; i < hosts_.size() && depends_on_others; ++i) {
    if (hosts_[i].report || hosts_[i].overdue || !hosts_.is_reachable(i)) continue;
    const bool decides = follows_root() ? root_ == i : hosts_.weight(i) > 0;
    will_end = will_end || (decides && hosts_[i].rounds_max <= plan_->options.rounds.max);
  }
  if (will_end) {
    due_.reset();
  } else if (!due_) {
    due_ = now + plan_->options.hosts.finish_within;
  }
  return will_end;
}

bool run_agreement::await_hosts(bool (*has_spoken)(const run_agreement&, const host_table::entry&),
                                time_point now) {
  const bool root_waits = phase_ == phase::reporting && follows_root() &&
                          hosts_[*root_].connected && hosts_[*root_].report;
  if (now >= due_ &&
      (root_waits || (any_working(*plan_) && own_.stopped_by == stop_reason::rounds_done)))
    due_ = now + plan_->options.hosts.finish_within;
  bool waits = false;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (has_spoken(*this, hosts_[i]) || !hosts_.is_awaited(i) || goes_on(i)) continue;
    if (now >= due_) hosts_.give_up_on(i);
    waits = now < due_;
  }
  return waits;
}

void run_agreement::step(time_point now) {
  models_.wake(now);
  find_root();
  hosts_.share_usage(now);
  await_stops(now);
  // Hosts that are too few wait for the others here as they would in a round.
  if (phase_ == phase::reporting && is_held()) due_ = now + plan_->options.hosts.finish_within;
  if (phase_ == phase::training) watch_others(now);
  const bool undecided = root_ && await_root(root_ == here_ ? term_ && term_->result_agreed
                                                            : hosts_[*root_].report.has_value());
  // A leaf reports after the root, so that its epsilon covers all that the root has used.
  if (!undecided && phase_ == phase::reporting && !reported_ &&
      !(follows_root() && (is_held() || await_decision(now)))) {
    auto report = hosts_.own_report(own_);
    report.record.model_hash = own_.model_hash;
    if (agrees_on_model(*plan_)) report.bytes = encode_offer(offer_);
    if (plan_->objective && !one_model_) report.loss = own_.loss;
    hosts_.send(std::move(report));
    reported_ = true;
    if (follows_root())
      due_ = now + 2 * plan_->options.hosts.finish_within;  // the root waits first
  }
  const auto has_reported = [](const run_agreement& self, const host_table::entry& other) {
    if (!self.root_ || !self.follows_root()) return other.report.has_value();
    return &other != &self.hosts_[*self.root_] || other.signature.has_value();
  };
  const bool unconfirmed = undecided || await_root(!follows_root() || hosts_[*root_].signature);
  if (!unconfirmed && phase_ == phase::reporting && !is_held() && !await_decision(now) &&
      !await_hosts(has_reported, now))
    choose(now);
  for (bool again = true; again;) {
    if (phase_ == phase::fetching && !models_.busy()) sign(now);
    if (phase_ == phase::signing) review_signatures(now);
    again = phase_ == phase::fetching && !models_.busy();
  }
  if (phase_ == phase::pooling) await_figures(now);
  tell_progress(now);
  for (auto& [host, message] : models_.take_messages()) hosts_.send(std::move(message), host);
}

std::optional<time_point> run_agreement::next_deadline() const {
  if (done() || phase_ == phase::evaluating) return std::nullopt;
  const auto due = phase_ == phase::fetching ? models_.next_deadline() : due_;
  return messages::earlier(messages::earlier(due, stop_ends_at_), hosts_.next_deadline());
}

bool run_agreement::is_held() const {
  return !aborted_ && !is_stopping() && needs_majority(*plan_) && plan_->presence->held();
}

void run_agreement::choose(time_point now) {
  phase_ = phase::fetching;
  const auto all = weighted_for_model(*plan_, candidates());
  if (const auto replica = plan_->presence->replica.load(); replica && replica->stopped_by)
    models_.hold(replica->model);
  const auto own = hosts_.own_report(own_).record;
  record_ = own;
  record_.model_hash = own_.model_hash;
  if (follows_root()) {
    const auto& root = hosts_[*root_];
    const auto& said = root.signature ? root.signature : root.report;
    if (!said) {
      failure_ = "host " + own.sites[*root_].host + " has the root, and did not confirm the result";
      return withdraw();
    }
    record_ = said->record;
  } else {
    if (root_ != here_ && !all.empty()) {
      const auto backed = backed_record(all, liars_among(*plan_, all), false);
      record_ = backed ? *backed : middle_record(all);
      if (!backed || !one_model_) record_.model_hash.clear();
    }
    record_.run_id = own.run_id;
    record_.epsilon = hosts_.largest_privacy(record_.rounds).first;
    record_.sites =
        merged_sites(*plan_, hosts_.statements(&host_table::entry::report), record_.rounds);
    hosts_.count_usage(record_.sites, record_.rounds);
    if (!stopped_early(record_) && hosts_.has_budget_ended(record_.rounds))
      record_.stopped_by = static_cast<std::uint8_t>(stop_reason::privacy_budget);
  }
  record_.protections = own.protections;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (record_.sites[i].state != "finished") hosts_.expect(i, false);
  }
  if (!one_model_) {
    record_.model_hash.clear();
    if (aims_at_one_model()) fetch_swarm_model(now);
    return;
  }
  if (!record_.model_hash.empty()) return fetch(record_.model_hash, now);
  for (const auto& one : all) fetch(one.record->model_hash, now);
}

void run_agreement::fetch(const std::string& hash, time_point now) {
  std::deque<std::size_t> sources;
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    const auto& said = hosts_[i].signature ? hosts_[i].signature : hosts_[i].report;
    const bool holds = said && said->record.model_hash == hash;
    if (holds && (bytes == 0 || root_ == i)) bytes = said->size;
    if (hosts_[i].connected && hosts_.is_reachable(i))
      sources.insert(holds ? sources.begin() : sources.end(), i);
  }
  models_.fetch(hash, bytes, one_model_ ? std::move(sources) : reachable_neighbours(), now);
  if (!one_model_) models_.await_relays(now);
}

bool run_agreement::takes_unvouched_model() const {
  return one_model_ && !root_ && record_.model_hash != own_.model_hash &&
         lacks_honest_witness(*plan_, candidates(), record_.model_hash);
}

/// Why this host rejects a model that Byzantine nodes may have made; empty if it does not.
std::string run_agreement::objection_to(const messages::tensor& model) const {
  const auto reported = total_weight(candidates());
  const auto needed = reports_needed(*plan_);
  if (reported < needed) {
    return "to take another's model despite aggregation.byzantine, this host needs reports from "
           "hosts with " +
           std::to_string(needed) + " nodes, and has them from " + std::to_string(reported);
  }
  const auto rounds =
      std::max<std::uint64_t>(std::min(record_.rounds, plan_->options.rounds.max), 1);
  const auto share =
      static_cast<double>(std::clamp<std::uint64_t>(hosts_[here_].rounds, 1, rounds)) /
      static_cast<double>(rounds);
  if (plan_->search || is_within_reach(model, own_.model, plan_->model_in(plan_->initial), share))
    return {};
  return "this host rejects the others' model, which a Byzantine node may have made: " +
         std::string(own_.model.empty() ? "it has none to compare it with"
                                        : "it is too far from this host's own") +
         "; spread the nodes over more hosts, so that enough can vouch for one";
}

void run_agreement::sign(time_point now) {
  if (combines_nodes_ && attempt_ == 0 && !combine_bundles()) return withdraw();
  if (plan_->best_wins() && !one_model_ && attempt_ == 0 && aims_at_one_model())
    choose_best_point();
  if (one_model_ && record_.model_hash.empty()) {
    const auto all = weighted_for_model(*plan_, candidates());
    const auto liars = liars_among(*plan_, all);
    std::vector<messages::tensor> fetched;
    for (const auto& one : all) {
      const auto model = models_.find(one.record->model_hash);
      if (model.empty() || (!fetched.empty() && model.size() != fetched.front().size())) continue;
      fetched.insert(fetched.end(), std::min(one.weight, liars + 1), model);
    }
    // Too few models could be dominated by a liar's.
    record_.model_hash =
        fetched.size() > 2 * liars ? models_.hold(robust_mean_of(fetched, liars)) : own_.model_hash;
  }
  const auto model = models_.find(record_.model_hash);
  if (model.empty() && !record_.model_hash.empty()) {
    failure_ = "this host could not get the agreed model " + record_.model_hash;
    return withdraw();
  }
  if (takes_unvouched_model()) failure_ = objection_to(model);
  if (!failure_.empty() || (is_stopping() && model.empty())) return withdraw();
  // Leaves sign after their root, so these have ended with an earlier process of it.
  std::size_t ended_otherwise = 0;
  for (const auto& one : hosts_.statements(&host_table::entry::signature)) {
    if (one.record->model_hash != record_.model_hash) ended_otherwise += one.weight;
  }
  if (root_ == here_ && ended_otherwise > plan_->liars_tolerated({record_.rounds})) {
    failure_ = "other hosts have already signed another model, as after a restart of this root";
    return withdraw();
  }
  if (plan_->privacy) plan_->privacy->close();  // a restarted root may ask for more rounds
  const bool complete = !follows_root() || hosts_[*root_].signature;
  record_.epsilon =
      std::max(record_.epsilon.value(),
               complete ? hosts_[here_].epsilon : hosts_.largest_privacy(record_.rounds).first);
  hosts_.send({agreement_message::signature, ++attempt_, model.bytes().size(),
               sign_record(record_, *plan_->agreement->key), record_});
  const int periods = !root_ && attempt_ == 1 && may_others_await_reports(hosts_) ? 2 : 1;
  due_ = now + periods * plan_->options.hosts.finish_within;
  phase_ = phase::signing;
}

/// Peers that have heard different reports sign different records. They then choose once more.
void run_agreement::review_signatures(time_point now) {
  const auto has_signed = [](const run_agreement& self, const host_table::entry& other) {
    return other.signature &&
           (other.signature->number >= self.attempt_ || other.signature->record == self.record_);
  };
  if (await_hosts(has_signed, now)) return;
  const auto all = hosts_.statements(&host_table::entry::signature);
  const bool alike =
      std::ranges::all_of(all, [this](const auto& one) { return *one.record == record_; });
  if (alike || attempt_ > 1 || root_ == here_ || follows_root()) {
    const bool has_model = one_model_ || !record_.model_hash.empty();
    if (has_model && !root_) failure_ = lack_of_support(*plan_, hosts_, record_);
    if (is_stopping() && !failure_.empty()) return withdraw();
    const bool pools = agrees_on_model(*plan_) && failure_.empty() && !record_.model_hash.empty();
    phase_ = pools ? phase::evaluating : phase::done;
    return;
  }
  const auto backed = backed_record(all, liars_among(*plan_, all), true);
  if (backed && (one_model_ || agrees_on_model(*plan_) || backed->model_hash.empty()))
    record_ = *backed;
  phase_ = phase::fetching;
  if (one_model_ || !record_.model_hash.empty()) fetch(record_.model_hash, now);
}

void run_agreement::complete(run_result& result) const {
  const bool has_signed_stop = is_stopping() && hosts_[here_].signature;
  const bool agreed = (own_.succeeded() || has_signed_stop) && failure_.empty();
  if (own_.stopped_by == stop_reason::interrupted) result.stopped_by = own_.stopped_by;
  if (!failure_.empty() && !is_stopping()) {
    result.stopped_by = stop_reason::no_agreement;
    result.detail = failure_;
  }
  if (agreed && (one_model_ || !record_.model_hash.empty())) take_agreed_model(result);
  add_record(*plan_, hosts_, record_, result);
  if (agreed && takes_unvouched_model()) {
    result.warn(run_cause::weak_defence,
                "this host has taken the final model from hosts with too few nodes to withstand "
                "aggregation.byzantine, so a Byzantine node may have made it; evaluate it before "
                "you use it");
  }
  if (hosts_.has_other_data()) {
    result.warn(run_cause::data_changed, "this host has joined run " + record_.run_id +
                                             ", which began with other training data here; "
                                             "to begin anew, delete the checkpoints of all hosts");
  }
  if (agreed && agrees_on_model(*plan_)) add_swarm_model(result);
  result.lacks_agreement = agrees_on_model(*plan_) && !result.swarm_model &&
                           !result.model.empty() && hosts_.size() > 1 && root_ != here_;
  if (root_candidates_.empty() ||
      (plan_->home->root() == root_candidates_.front() && !(term_ && term_->from)))
    return;
  result.warn(run_cause::root_changed,
              "host " + plan_->options.hosts.list[plan_->home->root()].name +
                  " has taken over the root; each root reports the shares and rejections of its "
                  "own rounds" +
                  (plan_->buckets ? ", and a takeover skips two secure rounds" : ""));
}

}  // namespace starling::actors
