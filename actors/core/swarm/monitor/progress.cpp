#include "actors/core/swarm/monitor/progress.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/board_gateway.hpp"
#include "actors/core/plan/registry.hpp"
#include "actors/core/swarm/monitor/deadline_advice.hpp"
#include "actors/core/swarm/monitor/update_verdicts.hpp"

namespace starling::actors {

using messages::node_id;
using messages::time_point;

namespace {

double seconds_between(time_point a, time_point b) {
  return std::chrono::duration<double>(b - a).count();
}

/// "3", or on hosts "3 (host bee)".
std::string member_name(const plan& run, node_id member) {
  auto number = std::to_string(member.value);
  if (!run.home) return number;
  return number + " (host " + run.options.hosts.list[run.home->host_of(member)].name + ')';
}

}  // namespace

progress::progress(std::shared_ptr<const plan> shared, time_point now)
    : plan_(std::move(shared)),
      started_(now),
      last_closed_(now),
      first_open_(plan_->rounds_before() + 1),
      passed_(plan_->graph->nodes(), plan_->rounds_before()),
      down_(plan_->graph->nodes(), false),
      members_live_(plan_->nodes_here()),
      saved_(plan_->graph->members(), plan_->pace ? 1 : plan_->options.checkpoint.every) {
  result_.name = plan_->options.name;
  result_.seed = plan_->options.seed;
  result_.nodes = plan_->graph->nodes();
  result_.reinforcement = plan_->reinforcement;
  result_.loss = result_.accuracy = result_.accuracy_min = unknown_figure;
  for (std::uint32_t i = 0; i < result_.nodes; ++i) {
    if (plan_->lies(node_id{i})) result_.adversaries.push_back(node_id{i});
  }
  result_.warnings = plan_->warnings;
  result_.causes = plan_->causes;
  if (plan_->agreement && plan_->home) agreement_ = modules().agree_on_result(plan_);
  if (plan_->live.earlier) {
    continue_after(*plan_->live.earlier);
  } else if (plan_->resumed) {
    resume(*plan_->resumed);
  }
}

std::vector<round_report> progress::add(const member_report& report, time_point now) {
  follow_term();
  if (report.replica && (!term_ || report.replica->term != term_->number)) return {};
  if (report.search && !stopped()) return add_search_step(report, now);
  if (!std::exchange(begun_, true) && !stopped()) begin(now);
  if (stopped()) return {};
  count_refusals(report);
  const auto excluded = count_updates(report);
  warn_of_shapes(report);
  note_recovery(report);
  if (agreement_) agreement_->count_senders(report);
  if (report.what == member_report::kind::quorum_lost) {
    lose_quorum(report);
    return plan_->votes() ? close_ready(now) : std::vector<round_report>();
  }
  if (report.what == member_report::kind::finished) {
    if (!tree() || is_root(report.member)) stopped_by_ = stop_reason::rounds_done;
    return {};
  }
  if (report.what == member_report::kind::stopped) {
    stopped_by_ = plan_->split ? stop_reason::node_failed : stop_reason::program_stopped;
    if (plan_->split && !report.missing.empty()) stopped_by_ = stop_reason::quorum_lost;
    if (plan_->split) result_.detail = report.failure;
    return {};
  }
  const auto number = report.round.value;
  const bool node = report.member.value < plan_->graph->nodes();
  const bool root = is_root(report.member);
  auto* r = find(number);
  saved_.add(report);
  if (r != nullptr) r->bytes += report.bytes;
  // The root may repeat rounds that this host's checkpoint has passed; they too must be agreed.
  if (report.replica && (report.what == member_report::kind::written || (root && r == nullptr)))
    agreement_->replicate(number, best_, in_vain_);
  if (report.what == member_report::kind::written) return {};
  note_silent(report, r);
  if (r != nullptr) {
    r->worked += report.worked;
    if (!tree() || !node) r->used += report.updates() - std::min(excluded, report.updates());
    if (!plan_->lies(report.member)) r->shares.add(report, *plan_->graph);
    if (report.what == member_report::kind::away) {
      ++r->away;
    } else if (!tree() || root) {
      ++r->reports;
      r->accepted += report.updates();
      if (!report.failure.empty() && (node || root)) {
        ++r->failed;
        r->failure = report.failure;
      }
      if (!plan_->lies(report.member) && !plan_->roster().observes(report.member)) {
        r->train_score += report.train_score;
        ++r->trained;
      }
      count_verdict(report, *r);
      count_overrun(report, *r);
      count_commitment(report, *r);
    }
  }
  if (tree()) {
    if (root && r != nullptr) {
      r->passed = std::max<std::size_t>(live(), 1);
      r->totals = report.totals;
    }
  } else if (node) {
    pass(report.member, number);
    away_.erase(report.member);
    if (report.what == member_report::kind::away && plan_->home && !plan_->votes())
      away_.insert(report.member);
  }
  return close_ready(now);
}

std::vector<round_report> progress::gone(node_id member, const std::string& why, time_point now) {
  if (stopped()) return {};
  if (is_root(member)) {
    fail(member, why);
    return {};
  }
  // Without an inner aggregator its parent counts what is left.
  if (member.value >= down_.size() || down_[member.value]) return {};
  down_[member.value] = true;
  --members_live_;
  for (std::size_t i = 0; i < open_.size(); ++i) {
    if (passed_[member.value] >= first_open_ + i) --open_[i].passed;
  }
  const auto needed =
      std::ceil(plan_->options.rounds.quorum * static_cast<double>(plan_->nodes_here()) - 1e-9);
  if (static_cast<double>(members_live_) < needed) {
    if (members_live_ == 0 || plan_->nodes_here() - members_live_ > silent_max()) {
      fail(member, why);
      return {};
    }
    result_.warn(run_cause::node_failed,
                 "node " + std::to_string(member.value) + " failed permanently: " + why);
  }
  return close_ready(now);
}

void progress::fail(node_id member, const std::string& why) {
  stopped_by_ = stop_reason::node_failed;
  result_.detail = "node " + std::to_string(member.value) + " failed permanently: " + why;
}

bool progress::is_root(node_id member) const {
  return tree() && !plan_->graph->parent(member);
}

void progress::interrupt() {
  if (agreement_ && stopped()) agreement_->abort();
  const auto failure = plan_->boards ? plan_->boards->failure() : std::nullopt;
  if (failure && !stopped()) {
    stopped_by_ =
        failure->round.value == 1 ? stop_reason::nothing_trained : stop_reason::quorum_lost;
    result_.detail = "no board could train in round " + std::to_string(failure->round.value) +
                     ": check each agent's port, keys and samples; to outlast longer outages, "
                     "raise rounds.deadlines_missed_max";
  }
  if (!stopped()) stopped_by_ = stop_reason::interrupted;
  take_unevaluated_models();
  save_last_round();
}

void progress::note_recovery(const member_report& report) {
  const auto round = std::to_string(report.round.value);
  if (report.repeats_until.value > repeats_until_) {
    repeats_until_ = report.repeats_until.value;
    result_.warn(run_cause::began_again,
                 "too few hosts held the state of round " + std::to_string(repeats_until_) +
                     " to vouch for it, so the rounds from " + round + " on were repeated");
  }
  if (!report.is_fetched) return;
  has_fetched_ = true;
  for (auto r = first_open_; r < report.round.value; ++r)
    find(r)->passed = std::max<std::size_t>(live(), 1);
  const auto& saved = plan_->resumed;
  const bool has_memory = saved && report.member.value < saved->memories.size() &&
                          !saved->memories[report.member.value].empty();
  if (!plan_->server && !plan_->books) return;
  auto text = "the root goes on from the model of round " + round;
  text += has_memory ? ", with its optimizer's moments and its reputations as they were in round " +
                           std::to_string(plan_->rounds_before())
                     : ", without its optimizer's moments and its reputations";
  result_.warn(run_cause::root_changed, text + "; hosts.backup_roots keeps those");
}

std::vector<round_report> progress::wake(time_point now) {
  if (stopped() || !give_up_at_ || now < *give_up_at_) return {};
  if (any_working(*plan_)) {
    give_up_at_ = now + plan_->options.rounds.deadline;
    return {};
  }
  std::vector<round_report> closed;
  while (!open_.empty() && !stopped()) close_front(now, closed);
  give_up_at_.reset();
  if (!stopped() && undecided_.empty()) stopped_by_ = stop_reason::rounds_done;
  return closed;
}

void progress::count_refusals(const member_report& report) {
  for (const auto& r : report.refused) {
    ++refused_since_[static_cast<std::size_t>(r.why)];
    ++result_.refused_by_peer[r.peer][static_cast<std::size_t>(r.why)];
  }
  if (report.refused.empty() && report.failure.empty()) return;
  audit_record record;
  record.round = report.round.value;
  record.by = report.member;
  record.rule = plan_->live.rules->at(report.round)->name;
  for (const auto& r : report.refused) {
    record.what = is_unused(r.why) ? audit_record::kind::unused : audit_record::kind::refused;
    record.peer = r.peer;
    record.why = r.why;
    record.measured = r.measured;
    record.limit = r.limit;
    note(record);
  }
  if (report.failure.empty()) return;
  note({audit_record::kind::round_failed,
        record.round,
        record.by,
        {},
        {},
        record.rule,
        0,
        0,
        report.failure});
}

std::uint64_t progress::count_updates(const member_report& report) {
  std::uint64_t excluded = 0;
  for (const auto& one : one_verdict_each(report.refused)) {
    if (is_unused(one.why)) continue;
    ++verdicts_since_[static_cast<std::size_t>(one.why)];
    ++result_.verdicts_by_peer[one.peer][static_cast<std::size_t>(one.why)];
    if (is_exclusion(one.why)) ++excluded;
  }
  return excluded;
}

void progress::note_silent(const member_report& report, open_round* r) {
  constexpr std::size_t warnings_max = 8;
  for (const node_id sender : report.missing) {
    if (r != nullptr && !std::ranges::binary_search(r->silent, sender))
      r->silent.insert(std::ranges::lower_bound(r->silent, sender), sender);
    if (ever_silent_.size() == warnings_max || !ever_silent_.insert(sender).second) continue;
    const bool is_node = sender.value < plan_->graph->nodes();
    result_.warn(run_cause::silent_node,
                 "round " + std::to_string(report.round.value) + " went on without " +
                     (is_node ? "node " : "all nodes below aggregator ") +
                     member_name(*plan_, sender) +
                     ", which sent nothing; no round waits for it until it sends again" +
                     deadline_advice(*plan_, result_.rounds));
  }
}

std::size_t progress::silent_max() const {
  const auto& sizes = plan_->live.terms.heard;
  if (!plan_->options.rounds.spares_silent_senders() || sizes.empty()) return 0;
  const auto rule = plan_->live.rules->at({first_open_});
  // Every peer must be able to go on. In a tree, the node's own aggregator will tell.
  const auto senders = plan_->graph->aggregators() > 0 ? *sizes.rbegin() : *sizes.begin();
  return silent_senders_max(*rule, *rule->make(), senders);
}

std::size_t progress::passed_or_silent() const {
  const auto& r = open_.front();
  if (tree()) return r.passed;
  const auto is_behind = [this](node_id one) {
    return one.value < passed_.size() && plan_->lives_here(one) && !down_[one.value] &&
           passed_[one.value] < first_open_;
  };
  const auto done = r.passed + static_cast<std::size_t>(std::ranges::count_if(r.silent, is_behind));
  if (done + away_.size() < live()) return done;
  // Only those who expect a node's update find it silent, and they may all live on other hosts.
  const auto still_away = std::ranges::count_if(away_, [&](node_id one) {
    return is_behind(one) && !std::ranges::binary_search(r.silent, one) &&
           plan_->roster().away(one, {first_open_});
  });
  return done + static_cast<std::size_t>(still_away) == live() ? live() : done;
}

void progress::note(audit_record record) {
  if (plan_->on_decision) plan_->on_decision(record);
  const bool usual =
      record.what == audit_record::kind::unused ||
      (record.what == audit_record::kind::refused && record.why == messages::refusal::stale);
  if (result_.audit.size() == audit_records_max || (usual && usual_noted_ == audit_stale_max)) {
    ++result_.audit_left_out;
    return;
  }
  if (usual) ++usual_noted_;
  result_.audit.push_back(std::move(record));
}

void progress::count_overrun(const member_report& report, open_round& r) {
  if (report.held_for_liars == 0) return;
  ++r.overrun;
  r.overrun_last = {report.member, report.held_for_liars};
}

/// Two honest members that commit to different models are beyond what a vote promises.
void progress::count_commitment(const member_report& report, open_round& r) {
  if (!report.committed) return;
  committed_until_ = std::max(committed_until_, report.round.value);
  if (plan_->lies(report.member)) return;
  if (!r.committed) r.committed = {report.member, *report.committed};
  auto& [first, what] = *r.committed;
  what.term = std::max(what.term, report.committed->term);
  if (what.model == report.committed->model) return;
  audit_record record;
  record.what = audit_record::kind::two_commits;
  record.round = report.round.value;
  record.by = report.member;
  record.rule = plan_->live.rules->at(report.round)->name;
  record.detail = messages::to_hex(report.committed->model.bytes()) + ", node " +
                  std::to_string(first.value) + " " + messages::to_hex(what.model.bytes());
  note(std::move(record));
}

/// One record for each rule that comes into force, the first one included.
void progress::note_rule(std::uint64_t round) {
  auto now = plan_->live.rules->at(messages::round_number{round});
  if (now == rule_) return;
  rule_ = std::move(now);
  audit_record record;
  record.what = audit_record::kind::rule_in_force;
  record.round = round;
  record.rule = rule_->name;
  record.detail = "byzantine " + std::to_string(rule_->byzantine(plan_->graph->nodes())) + " of " +
                  std::to_string(plan_->graph->nodes()) + " nodes";
  note(std::move(record));
}

void progress::count_verdict(const member_report& report, open_round& r) {
  if (!report.evaluated && report.model.empty()) return;
  if (!report.evaluated && !plan_->evaluated(report.round) && !plan_->split) {
    unevaluated_[report.member] = report.model;
    return;
  }
  if (r.verdicts.empty() && !tree()) r.verdicts.reserve(live());
  if (report.evaluated) {
    r.verdicts.push_back(
        {report.member, report.loss, report.accuracy, report.model, report.positions});
  } else {
    r.verdicts.push_back({report.member, unknown_figure, unknown_figure, report.model});
  }
}

/// A member that reports a round is done with all rounds before it, too.
void progress::pass(node_id member, std::uint64_t until) {
  until = std::min(until, plan_->last_round());
  auto& last = passed_[member.value];
  for (auto r = std::max(last + 1, first_open_); r <= until; ++r) ++find(r)->passed;
  last = std::max(last, until);
}

progress::open_round* progress::find(std::uint64_t number) {
  if (number < first_open_ || number > plan_->last_round()) return nullptr;
  while (first_open_ + open_.size() <= number) open_.emplace_back();
  return &open_[number - first_open_];
}

/// How many members close a round: a quorum, but all of them in the last one.
std::size_t progress::enough() const {
  if (tree() && live() == 0) return 1;  // the root alone
  if (first_open_ == plan_->last_round() || plan_->split) return live();
  const double share = plan_->options.rounds.quorum * static_cast<double>(plan_->nodes_here());
  return std::min(live(), static_cast<std::size_t>(std::max(1.0, std::ceil(share - 1e-9))));
}

/// Where nodes vote, whether the first open round is: also one that all here have skipped, for a
/// later one is.
bool progress::decided() const {
  return !plan_->votes() || committed_until_ >= first_open_;
}

std::vector<round_report> progress::close_ready(time_point now) {
  std::vector<round_report> closed;
  while (!stopped() && !open_.empty() && passed_or_silent() >= enough() && decided()) {
    close_front(now, closed);
  }
  if (stopped()) return closed;
  const auto max = plan_->last_round();
  const bool last = first_open_ == max && !open_.empty();
  const auto share = plan_->options.rounds.quorum * static_cast<double>(plan_->nodes_here());
  const bool has_quorum =
      last && static_cast<double>(open_.front().passed) >= std::ceil(share - 1e-9);
  // Too few voters may know of the last decision to convince one that has missed it.
  const bool stranded = committed_until_ >= max && std::ranges::any_of(open_, &open_round::lost);
  if ((has_quorum || stranded) && !give_up_at_ && plan_->options.rounds.deadline.count() > 0) {
    const auto& rounds = plan_->options.rounds;
    give_up_at_ =
        now + rounds.deadline * static_cast<std::int64_t>(rounds.deadlines_missed_max + 1);
  }
  return closed;
}

void progress::close_front(time_point now, std::vector<round_report>& closed) {
  auto r = std::move(open_.front());
  open_.pop_front();
  round_report report;
  report.round = first_open_++;
  report.reinforcement = plan_->reinforcement;
  report.loss = report.accuracy = report.loss_min = report.loss_max = unknown_figure;
  report.accuracy_min = report.accuracy_max = unknown_figure;
  report.accepted = r.accepted;
  report.used = r.used;
  report.verdicts = std::exchange(verdicts_since_, {});
  report.silent = r.silent.size();
  report.failed = r.failed;
  // A silent node's report may come in time or not, and its model may be rounds old.
  const auto is_silent = [&r](const verdict& v) {
    return std::ranges::binary_search(r.silent, v.node);
  };
  if (!std::ranges::all_of(r.verdicts, is_silent)) std::erase_if(r.verdicts, is_silent);
  if (!plan_->program) note_rule(report.round);
  judge_guarantee(report, r);
  if (r.committed) {
    report.committed = messages::to_hex(r.committed->second.model.bytes());
    report.term = r.committed->second.term.value;
  }
  report.train_loss =
      r.trained > 0 ? r.train_score / static_cast<double>(r.trained) : unknown_figure;
  report.refused = refused_since_;
  refused_since_ = {};
  const auto is_counted = [this](node_id node) {
    return plan_->lives_here(node) && !down_[node.value];
  };
  const auto idle = std::ranges::count_if(plan_->roster().idle({report.round}), is_counted);
  report.live_nodes = live() - std::min(live(), r.away + static_cast<std::size_t>(idle));
  report.seconds = seconds_between(last_closed_, now);
  last_closed_ = now;
  report.bytes = r.bytes;
  if (tree()) {
    // Leaves do not report; but when the root closes a round, nothing of the next has been sent.
    const auto totals = r.totals.value_or(
        process_totals{plan_->counters->bytes_sent, plan_->counters->samples_worked});
    // A change of root reads the counters itself, and may be ahead of the report.
    const auto bytes = std::max(totals.bytes, bytes_before_);
    report.bytes = bytes - std::exchange(bytes_before_, bytes);
    const auto worked = std::max(totals.worked, worked_before_);
    if (plan_->objective) report.evaluations = worked - std::exchange(worked_before_, worked);
  } else if (plan_->objective) {
    report.evaluations = r.worked;
  }
  judge(report, r);
  if (plan_->external) add_external_metrics(report, r);
  report.examples = result_.examples = examples_behind_figures();
  modules().round_closed(*plan_, report, stopped_by_);
  if (!r.verdicts.empty()) last_evaluated_ = report.round;
  if (report.round <= reported_before_) {
    check_goal(report);
    if (!r.verdicts.empty()) check_patience(report);
    if (report.round < reported_before_) stopped_by_.reset();
    return;
  }
  judged_round judged{std::move(report), std::move(r), latest_figures()};
  if (pools_evaluations()) return share_evaluation(std::move(judged), now);
  conclude(std::move(judged), closed);
}

std::uint64_t progress::examples_behind_figures() const {
  if (plan_->external && !plan_->evaluate) return examples_evaluated_;
  const std::uint64_t most = plan_->options.evaluation.samples;
  return most == 0 ? plan_->held_out_examples : std::min(most, plan_->held_out_examples);
}

/// Too many rounds in a row that no member could combine, and the run is lost.
void progress::check_failures(const open_round& r) {
  if (result_.rounds == disturbed_in_) return;  // a secure sum fails if a host leaves it
  failed_in_a_row_ = r.failed > 0 && r.failed == r.reports ? failed_in_a_row_ + 1 : 0;
  if (failed_in_a_row_ < plan_->options.rounds.deadlines_missed_max) return;
  stopped_by_ = stop_reason::quorum_lost;
  result_.detail = "round " + std::to_string(result_.rounds) + " failed, and " +
                   std::to_string(failed_in_a_row_ - 1) + " before it: " + r.failure;
}

void progress::lose_quorum(const member_report& report) {
  // Without an aggregator below it the root counts what is left, wherever it lives.
  if (report.member.value >= plan_->graph->nodes() && !is_root(report.member)) return;
  // A restarted voter may be stuck in a round that has closed.
  auto* r = find(plan_->votes() ? std::max(report.round.value, first_open_) : report.round.value);
  if (r != nullptr) ++r->lost;
  const auto here = plan_->nodes_here();
  double spare = plan_->votes() ? static_cast<double>(std::min(plan_->voting_liars(), here - 1))
                                : static_cast<double>(here) * (1 - plan_->options.rounds.quorum);
  // A few nodes that hear only each other are silent to the rest, which go on without them.
  if (const auto few = silent_max(); !plan_->votes() && few > 0 && report.accepted <= few)
    spare = static_cast<double>(std::min(few, here - 1));
  // Nodes that are away do not vote either.
  auto lost = r == nullptr ? 0 : r->lost + (plan_->votes() ? r->away : 0);
  // Some voters may have seen a decision that the others lack, and be stuck in the next round.
  for (const auto& other : open_) lost += plan_->votes() && &other != r ? other.lost : 0;
  const bool fatal = tree() ? is_root(report.member) : static_cast<double>(lost) > spare + 1e-9;
  if (!fatal) return;
  stopped_by_ = stop_reason::quorum_lost;
  if (!report.failure.empty()) {
    result_.detail = "round " + std::to_string(report.round.value) + " failed: " + report.failure;
    return;
  }
  std::string missing;
  for (node_id m : report.missing)
    missing += (missing.empty() ? "" : ", ") + member_name(*plan_, m);
  result_.detail = "round " + std::to_string(report.round.value) +
                   " found no quorum; missing: " + (missing.empty() ? "nobody" : "node " + missing);
  const auto is_misshapen = [this](node_id one) {
    const auto counts = result_.refused_by_peer.find(one);
    return counts != result_.refused_by_peer.end() &&
           counts->second[static_cast<std::size_t>(messages::refusal::wrong_shape)] > 0;
  };
  if (std::ranges::any_of(report.missing, is_misshapen)) {
    result_.detail +=
        "; updates were rejected, because the nodes' parameters differ in number or in precision "
        "(float32, float64)";
  }
  if (plan_->home && !plan_->work) result_.detail += "; rounds.deadline has passed";
  const auto& rounds = plan_->options.rounds;
  if (plan_->live.rules->at(report.round)->byzantine(plan_->graph->nodes()) == 0) return;
  if (rounds.spares_silent_senders()) {
    result_.detail +=
        "; a round goes on without at most aggregation.byzantine silent nodes, and "
        "only if enough updates remain to withstand that many";
    if (!plan_->live.terms.heard.empty() &&
        *plan_->live.terms.heard.begin() < plan_->graph->nodes())
      result_.detail += "; a mesh, a star or a larger topology.fanout gives each rule more";
  } else if (rounds.quorum >= 1) {
    result_.detail += "; remove rounds.quorum to go on without up to aggregation.byzantine nodes";
  }
}

}  // namespace starling::actors
