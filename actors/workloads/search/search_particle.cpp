#include "actors/workloads/search/search_particle.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "messages/text/number_format.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

using messages::time_point;

namespace {

bool has_valid_points(const messages::tensor& points, std::size_t count,
                      const optimizers::search_terms& terms) {
  const auto d = terms.variables.size();
  if (points.size() != count * d) return false;
  if (count > 0 && points.precision() != messages::precision::float64) return false;
  for (std::size_t i = 0; i < count; ++i) {
    if (!optimizers::accepts(terms.variables, points.doubles().subspan(i * d, d))) return false;
  }
  return true;
}

}  // namespace

search_particle::search_particle(identity self, std::shared_ptr<const plan> shared,
                                 search_environment& process,
                                 std::unique_ptr<point_evaluator> evaluator)
    : self_(self),
      plan_(std::move(shared)),
      process_(&process),
      evaluator_(std::move(evaluator)),
      status_{.round = {plan_->rounds_before() + 1}, .start = self.start} {}

void search_particle::start(time_point now, effects& out) {
  if (!process_->search().direct) send_status(now, out);
}

void search_particle::hear(const messages::letter& what, time_point now, effects& out) {
  if (what.from != plan_->graph->parent(self_.node)) return;
  if (const auto* order = std::get_if<messages::evaluation_order>(&what.what)) {
    begin(*order, now);
    if (collect(now)) send_status(now, out);
  } else if (const auto* status = std::get_if<messages::search_status>(&what.what)) {
    follow(*status, out);
    if (status->is_last) send_status(now, out);
  }
}

void search_particle::begin(const messages::evaluation_order& order, time_point now) {
  const auto& search = process_->search();
  const auto count = order.numbers.size();
  if (order.start != self_.start || order.sequence != status_.sequence + 1 || count == 0 ||
      count > messages::ordered_points_max || !has_valid_points(order.points, count, search.terms))
    return;
  const auto& faults = plan_->options.faults;
  for (const auto& crash : faults.crashes) {
    if (crash.node == self_.node && crash.round <= order.round && self_.incarnation == 0)
      throw std::runtime_error("an injected crash in round " + std::to_string(order.round.value));
  }
  status_.sequence = order.sequence;
  status_.numbers = order.numbers;
  status_.points = order.points;
  status_.results.clear();
  order_round_ = order.round;
  const auto times = static_cast<std::int64_t>(count);
  const double slowness = self_.node.value < faults.slow ? faults.slow_factor : 1;
  began_at_ = now;
  emulated_until_ =
      now + std::chrono::duration_cast<messages::duration>(faults.work * times * slowness);
  limit_at_.reset();
  if (search.time_limit.count() > 0) limit_at_ = now + search.time_limit * times;
  results_.reset();
  is_working_ = true;
  evaluator_->begin(order, search.time_limit * times);
}

bool search_particle::collect(time_point now) {
  if (!is_working_) return false;
  if (!results_) results_ = evaluator_->take_results();
  const bool is_done = results_ && now >= emulated_until_;
  if (!is_done && (!limit_at_ || now < *limit_at_)) return false;
  const double each = std::chrono::duration<double>(now - began_at_).count() /
                      static_cast<double>(status_.numbers.size());
  if (is_done) {
    status_.results = *std::move(results_);
    for (auto& one : status_.results) {
      if (emulated_until_ > began_at_) one.seconds = each;
    }
  } else {
    evaluator_->abandon();
    const std::chrono::duration<double> limit = process_->search().time_limit;
    status_.results.assign(
        status_.numbers.size(),
        {messages::evaluation_status::timed_out,
         {},
         "no value within " + messages::describe(messages::measure::seconds, limit.count()),
         each});
  }
  is_working_ = false;
  if (plan_->lies(self_.node) && order_round_ >= plan_->options.adversaries.from_round) falsify();
  return true;
}

void search_particle::falsify() {
  const auto* attack = std::get_if<attack::false_best>(&plan_->options.adversaries.how);
  if (attack == nullptr) return;
  for (auto& one : status_.results) {
    if (one.outputs.empty()) continue;
    const double value = one.outputs.front().value() - attack->scale;
    std::ranges::fill(one.outputs, 0.0);
    one.outputs.front() = value;
  }
}

void search_particle::follow(const messages::search_status& status, effects& out) {
  const auto& terms = process_->search().terms;
  const bool has_best = !status.best_point.empty();
  if (!plan_->root_elsewhere() || (status.round < status_.round && !status.is_last) ||
      status.round.value > plan_->last_round() ||
      (has_best && (!has_valid_points(status.best_point, 1, terms) ||
                    status.best_outputs.size() != 1 + terms.constraints)))
    return;
  status_.round = {status.round.value + 1};
  status_.knows_end = status.is_last;
  process_->note(status);
  const bool is_feasible = has_best && optimizers::violation_of(status.best_outputs) == 0;
  auto& report = out.reports.emplace_back();
  report.member = self_.node;
  report.round = status.round;
  report.worked = status.evaluations - std::min(status.evaluations, evaluations_reported_);
  report.loss = is_feasible ? status.best_outputs.front().value() : NAN;
  report.model = status.best_point;
  report.search = std::make_shared<const search_step>(
      search_step{.counts = {status.evaluations, status.failed, status.checks,
                             plan_->options.search.evaluations},
                  .workers = plan_->nodes_here()});
  evaluations_reported_ = status.evaluations;
}

void search_particle::wake(time_point now, effects& out) {
  if (collect(now) || (heartbeat_at_ && now >= *heartbeat_at_)) send_status(now, out);
}

void search_particle::send_status(time_point now, effects& out) {
  const auto& options = plan_->options;
  heartbeat_at_ = now + options.hosts.heartbeat;
  if (plan_->lies(self_.node) && std::holds_alternative<attack::drop>(options.adversaries.how) &&
      std::max<std::uint64_t>(order_round_.value, 1) >= options.adversaries.from_round.value)
    return;
  out.letters.push_back({0, {self_.node, plan_->graph->parent(self_.node).value(), status_}});
}

std::optional<time_point> search_particle::next_deadline() const {
  if (!is_working_) return heartbeat_at_;
  const auto next = messages::earlier(heartbeat_at_, limit_at_);
  return results_ ? messages::earlier(next, emulated_until_) : next;
}

}  // namespace starling::actors
