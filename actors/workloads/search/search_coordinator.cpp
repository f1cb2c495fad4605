#include "actors/workloads/search/search_coordinator.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "actors/workloads/search/search_outcome.hpp"

namespace starling::actors {

using messages::node_id;
using messages::time_point;
using optimizers::claim_verdict;
using optimizers::search_end;

search_coordinator::search_coordinator(node_id self, std::shared_ptr<const plan> shared,
                                       search_environment& process)
    : self_(self),
      plan_(std::move(shared)),
      process_(&process),
      search_(process.search().terms, process.saved_journal()),
      workers_(*plan_, process.search()),
      saved_(search_.entries().size()),
      reported_(saved_),
      reported_round_(search_.rounds()) {}

void search_coordinator::start(time_point now, effects& out) {
  const auto heartbeat = plan_->options.hosts.heartbeat;
  tick_at_ = now + heartbeat;
  worked_at_ = now;
  holds_until_ = saved_ > 0 && plan_->home ? now + 2 * heartbeat : now;
  if (search_.has_diverged()) {
    process_->tell(
        "the optimizer does not repeat the points of the journal, as on another processor or "
        "release; it begins anew at the best one, and the values so far are kept",
        run_cause::began_again);
  }
  report_earlier_senders(out);
  step(now, out);
}

void search_coordinator::hear(const messages::letter& what, time_point now, effects& out) {
  const auto* status = std::get_if<messages::particle_status>(&what.what);
  if (status == nullptr || what.from.value >= plan_->graph->nodes()) return;
  if (!ending_) {
    workers_.hear(what.from, *status, search_, now, out);
  } else if (status->knows_end) {
    unaware_of_end_.erase(what.from);
  } else {
    send_status(what.from, out);
  }
  step(now, out);
}

void search_coordinator::wake(time_point now, effects& out) {
  const auto& hosts = plan_->options.hosts;
  if (tick_at_ && now >= *tick_at_) {
    if (now > *tick_at_ + hosts.heartbeat && !process_->search().direct) {
      workers_.excuse_silence(now);
      worked_at_ = now;
    }
    tick_at_ = now + hosts.heartbeat;
    workers_.expire(search_, now);
    for (const auto node : unaware_of_end_) send_status(node, out);
  }
  step(now, out);
}

std::optional<time_point> search_coordinator::next_deadline() const {
  return tick_at_;
}

void search_coordinator::step(time_point now, effects& out) {
  if (tick_at_ && !ending_ && process_->search().direct) {
    evaluate_directly(out);
    tick_at_ = worked_at_ = now;  // a timer, so that the monitor gets a turn
  }
  save();
  if (!tick_at_) return;
  if (!ending_) {
    const bool is_held = plan_->presence && plan_->presence->held();
    if (!is_held && (now >= holds_until_ || workers_.live() == plan_->graph->nodes()))
      workers_.assign(search_, now, out);
    if (is_held || search_.running() > 0) worked_at_ = now;
    if (const auto end = search_.end()) {
      begin_ending(ending_of(*end), now, out);
    } else if (now > worked_at_ + plan_->options.hosts.return_within) {
      begin_ending({.end = stop_reason::quorum_lost,
                    .detail = "no worker has taken a point for hosts.return_within"},
                   now, out);
    } else {
      report_round(out);
    }
  }
  if (!ending_ || (!unaware_of_end_.empty() && now < ends_at_)) return;
  out.reports.push_back(report_of(last_round(), *ending_));
  tick_at_.reset();
}

void search_coordinator::evaluate_directly(effects& out) {
  constexpr std::size_t numbers_per_step = 40'000;
  const auto& function = *process_->search().direct;
  for (std::size_t done = 0; done < numbers_per_step; done += plan_->dimension) {
    const auto task = search_.take(true);
    if (!task) return;
    search_.record(task->number, {.outputs = {function.evaluate(task->point.doubles())}}, {});
    if (!search_.end()) report_round(out);
  }
}

void search_coordinator::save() {
  const auto& all = search_.entries();
  if (saved_ == all.size()) return;
  process_->append(std::span(all).subspan(saved_));
  for (; saved_ < all.size(); ++saved_) {
    const auto& entry = *all[saved_];
    if (!entry.has_value() && !std::exchange(has_told_of_failure_, true))
      process_->tell(failure_text(all, saved_ + 1) + "; the search goes on",
                     run_cause::code_warning);
    if (entry.verdict == claim_verdict::disproved || entry.verdict == claim_verdict::doubtful)
      process_->tell(false_claim_text(all, saved_ + 1), run_cause::host_accused);
  }
}

void search_coordinator::report_round(effects& out) {
  if (search_.rounds() <= reported_round_) return;
  reported_round_ = search_.rounds();
  out.reports.push_back(report_of(reported_round_, {}));
  std::optional<std::size_t> told_host;
  for (node_id node{0}; plan_->home && node.value < plan_->graph->nodes(); ++node.value) {
    const auto host = plan_->home->host_of(node);
    if (plan_->lives_here(node) || !workers_.is_live(node) || told_host == host) continue;
    send_status(node, out);
    told_host = host;
  }
}

member_report search_coordinator::report_of(std::uint64_t round, search_step step) {
  const auto& all = search_.entries();
  const auto& summary = search_.summary();
  member_report report;
  report.member = self_;
  report.round = {round};
  report.worked = all.size() - reported_;
  for (; reported_ < all.size(); ++reported_) {
    const auto& entry = *all[reported_];
    if (entry.has_value()) ++report.accepted;
    if (plan_->home && std::ranges::count(report.senders, node_id{entry.node}) == 0)
      report.senders.push_back({entry.node});
    if (entry.verdict != claim_verdict::disproved && entry.verdict != claim_verdict::doubtful)
      continue;
    const auto& claimed = *all[entry.checks - 1];
    report.refused.push_back({{claimed.node},
                              entry.verdict == claim_verdict::disproved
                                  ? messages::refusal::false_claim
                                  : messages::refusal::not_credible,
                              entry.has_value() ? entry.result.outputs.front().value() : NAN,
                              claimed.result.outputs.front().value()});
  }
  plan_->counters->samples_worked += report.worked;
  plan_->counters->claims_checked = summary.checks;
  report.loss = summary.best && optimizers::is_feasible(*summary.best)
                    ? summary.best->result.outputs.front().value()
                    : NAN;
  if (summary.best) report.model = summary.best->point;
  step.counts = {summary.entries, summary.failed, summary.checks,
                 plan_->options.search.evaluations};
  step.workers = process_->search().direct ? 1 : workers_.live();
  report.search = std::make_shared<const search_step>(std::move(step));
  return report;
}

/// The record counts the rounds of each host, and a checkpoint has only some of them.
void search_coordinator::report_earlier_senders(effects& out) const {
  if (!plan_->home) return;
  std::map<std::string, node_id> first_nodes;
  for (auto i = static_cast<std::uint32_t>(plan_->graph->nodes()); i-- > 0;)
    first_nodes[plan_->options.hosts.list[plan_->home->host_of({i})].name] = {i};
  const auto step = std::make_shared<const search_step>();
  for (const auto& entry : search_.entries()) {
    const auto node = first_nodes.find(entry->party);
    if (node == first_nodes.end()) continue;
    if (out.reports.empty() || out.reports.back().round.value != entry->round) {
      auto& report = out.reports.emplace_back();
      report.member = self_;
      report.round = {entry->round};
      report.what = member_report::kind::written;
      report.search = step;
    }
    auto& senders = out.reports.back().senders;
    if (std::ranges::count(senders, node->second) == 0) senders.push_back(node->second);
  }
}

std::uint64_t search_coordinator::last_round() const {
  const auto& all = search_.entries();
  const bool is_within_round = !all.empty() && all.back()->round > search_.rounds();
  return std::min(search_.rounds() + (is_within_round ? 1 : 0), plan_->last_round());
}

search_step search_coordinator::ending_of(search_end end) const {
  const auto& all = search_.entries();
  const auto& summary = search_.summary();
  if (summary.failed == summary.entries) {
    return {.end = stop_reason::evaluations_failed,
            .detail = "all " + std::to_string(all.size()) +
                      " evaluations have failed; the first: " + all.at(0)->result.error};
  }
  if (end == search_end::no_checks) {
    return {.end = stop_reason::evaluations_failed,
            .detail =
                "all evaluations of the coordinator's host have failed, so it cannot check the "
                "others' values; the first: " +
                search_.trusted_error()};
  }
  if (end == search_end::failures) {
    const auto last_value = std::ranges::find_if(
        all.rbegin(), all.rend(), [](const auto& entry) { return entry->has_value(); });
    return {.end = stop_reason::evaluations_failed,
            .detail = "the last " + std::to_string(last_value - all.rbegin()) +
                      " evaluations have failed; the first of them: " +
                      (*last_value.base())->result.error};
  }
  if (!summary.best || !optimizers::is_feasible(*summary.best)) {
    return {.end = stop_reason::nothing_found,
            .detail = summary.best
                          ? "no point has met the constraints; the result is the nearest"
                          : "no evaluation has given a finite value that could be checked"};
  }
  switch (end) {
    case search_end::rounds:
      return {.end = plan_->last_round() == plan_->options.search.evaluations
                         ? stop_reason::evaluations_done
                         : stop_reason::rounds_done};
    case search_end::target:
      return {.end = stop_reason::loss_reached};
    case search_end::patience:
      return {.end = stop_reason::no_improvement};
    case search_end::exhausted:
      return {.end = stop_reason::no_improvement,
              .detail = "the optimizer finds no point that has not been evaluated"};
    default:
      return {.end = stop_reason::evaluations_done,
              .detail = plan_->options.search.evaluations == 0 ? "the journal is full" : ""};
  }
}

void search_coordinator::begin_ending(search_step ending, time_point now, effects& out) {
  ending_ = std::move(ending);
  ends_at_ = now + plan_->options.hosts.silence_max;
  for (node_id node{0}; node.value < plan_->graph->nodes(); ++node.value) {
    if (plan_->lives_here(node)) continue;
    if (workers_.is_live(node)) unaware_of_end_.insert(node);
    send_status(node, out);
  }
}

void search_coordinator::send_status(node_id to, effects& out) const {
  if (plan_->lives_here(to)) return;
  const auto& summary = search_.summary();
  messages::search_status status{.round = {ending_ ? last_round() : reported_round_},
                                 .evaluations = summary.entries,
                                 .failed = summary.failed,
                                 .checks = summary.checks,
                                 .is_last = ending_.has_value()};
  if (summary.best) {
    status.best_point = summary.best->point;
    status.best_outputs = summary.best->result.outputs;
  }
  out.letters.push_back({to.value, {self_, to, std::move(status)}});
}

}  // namespace starling::actors
