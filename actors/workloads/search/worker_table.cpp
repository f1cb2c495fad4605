#include "actors/workloads/search/worker_table.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace starling::actors {

using messages::particle_status;
using messages::time_point;
using optimizers::shared_search;

namespace {

optimizers::search_worker worker_of_node(const plan& run, messages::node_id node) {
  if (run.lies(node)) return {node.value, "node " + std::to_string(node.value), false};
  if (!run.home) return {node.value, "", true};
  return {node.value, run.options.hosts.list[run.home->host_of(node)].name, run.lives_here(node)};
}

bool is_well_formed(const particle_status& status, std::size_t dimension) {
  const auto count = status.numbers.size();
  return status.start != 0 && status.sequence < UINT64_MAX / 2 &&
         count <= messages::ordered_points_max && status.points.size() == count * dimension &&
         (count == 0 || status.points.precision() == messages::precision::float64) &&
         (status.results.empty() || status.results.size() == count);
}

messages::duration silence_limit(const swarm_options& options) {
  return options.hosts.silence_max + 2 * (options.emulate.latency + options.emulate.jitter);
}

}  // namespace

worker_table::worker_table(const plan& run, const search_plan& search)
    : plan_(&run), search_(&search) {
  for (std::uint32_t i = 0; i < run.graph->nodes(); ++i)
    workers_.push_back({worker_of_node(run, {i})});
}

void worker_table::set_state(worker& one, worker_state state) {
  if (one.state != worker_state::unknown) --live_;
  if (state != worker_state::unknown) ++live_;
  one.state = state;
  if (state == worker_state::idle) {
    idle_.insert(one.who.node);
  } else {
    idle_.erase(one.who.node);
  }
}

void worker_table::take_back(worker& one, shared_search& search) {
  for (const auto number : std::exchange(one.held, {})) search.give_back(number);
  one.due.reset();
  set_state(one, worker_state::unknown);
}

void worker_table::hear(messages::node_id from, const particle_status& status,
                        shared_search& search, time_point now, effects& out) {
  auto& one = workers_[from.value];
  if (!is_well_formed(status, plan_->dimension) || status.start == one.earlier_start) return;
  if (search.is_excluded(one.who.party)) return take_back(one, search);
  if (status.start != one.start) {
    take_back(one, search);
    one.earlier_start = std::exchange(one.start, status.start);
    one.is_overdue = false;
  }
  one.heard_at = now;
  if (one.state == worker_state::busy && status.sequence + 1 == one.sequence)
    return send_order(one, out);
  if (one.state != worker_state::unknown &&
      status.sequence < one.sequence + (one.state == worker_state::idle ? 1 : 0))
    return;
  const bool is_done = status.results.size() == status.numbers.size();
  if (one.state == worker_state::unknown || status.numbers != one.held ||
      status.sequence != one.sequence) {
    take_back(one, search);
    one.sequence = status.sequence;
    if (is_done || !one.is_overdue) adopt(one, status, search);
    if (!one.held.empty() && search_->time_limit.count() > 0)
      one.due = now + search_->time_limit * std::ssize(one.held) + silence_limit(plan_->options);
  }
  if (is_done) record(one, status, search);
  set_state(one, is_done ? worker_state::idle : worker_state::busy);
}

void worker_table::adopt(worker& one, const particle_status& status, shared_search& search) const {
  const auto d = plan_->dimension;
  for (std::size_t i = 0; i < status.numbers.size(); ++i) {
    if (search.adopt(status.numbers[i], status.points.doubles().subspan(i * d, d),
                     status.results.empty()))
      one.held.push_back(status.numbers[i]);
  }
}

void worker_table::record(worker& one, const particle_status& status, shared_search& search) {
  auto& health = parties_[one.who.party];
  for (std::size_t i = 0, next = 0; i < status.numbers.size() && next < one.held.size(); ++i) {
    if (status.numbers[i] != one.held[next]) continue;
    ++next;
    const auto before = search.entries().size();
    search.record(status.numbers[i], status.results[i], one.who);
    if (search.entries().size() == before) continue;
    const auto& entry = *search.entries().back();
    health.failures_in_a_row = entry.has_value() ? 0 : health.failures_in_a_row + 1;
    if (entry.has_value() || longest_seconds_)
      longest_seconds_ = std::max(entry.result.seconds.value(), 0.9 * longest_seconds_.value_or(0));
  }
  one.held.clear();
  one.due.reset();
  one.is_overdue = false;
}

void worker_table::expire(shared_search& search, time_point now) {
  for (auto& one : workers_) {
    if (one.state == worker_state::unknown) continue;
    one.is_overdue = one.is_overdue || (one.due && now >= *one.due);
    if ((one.is_overdue && !one.held.empty()) || search.is_excluded(one.who.party) ||
        now >= one.heard_at + silence_limit(plan_->options))
      take_back(one, search);
  }
}

void worker_table::excuse_silence(time_point now) {
  for (auto& one : workers_) one.heard_at = now;
}

/// An order of cheap points should take longer than its messages do.
std::size_t worker_table::points_per_order(const shared_search& search) const {
  constexpr double order_seconds = 0.0005;
  constexpr std::size_t order_numbers_max = std::size_t{1} << 17U;
  if (search_->terms.is_asynchronous) return 1;
  double points = 1;
  if (search_->takes_batches)
    points = std::ceil(static_cast<double>(search.waiting()) / static_cast<double>(idle_.size()));
  if (search_->time_limit.count() == 0 && longest_seconds_ > 0.0)
    points = std::max(points, order_seconds / *longest_seconds_);
  const auto most = std::clamp<std::size_t>(order_numbers_max / plan_->dimension, 1,
                                            messages::ordered_points_max);
  return static_cast<std::size_t>(std::clamp(points, 1.0, static_cast<double>(most)));
}

bool worker_table::has_healthy_worker() const {
  return std::ranges::any_of(workers_, [this](const worker& one) {
    const auto health = parties_.find(one.who.party);
    return one.state != worker_state::unknown &&
           (health == parties_.end() || !health->second.is_failing());
  });
}

void worker_table::assign(shared_search& search, time_point now, effects& out) {
  constexpr unsigned doublings_max = 12;
  if (idle_.empty()) return;
  const auto points_max = points_per_order(search);
  std::vector<std::uint32_t> of_failing;
  std::array has_work{true, true};  // for the untrusted and the trusted
  for (auto next = idle_.begin(); next != idle_.end() && (has_work[0] || has_work[1]);) {
    auto& one = workers_[*next++];
    auto& may_get = has_work[one.who.is_trusted ? 1 : 0];
    if (search.is_excluded(one.who.party)) continue;
    if (parties_[one.who.party].is_failing()) {
      of_failing.push_back(one.who.node);
    } else if (may_get) {
      may_get = give_order(one, points_max, search, now, out);
    }
  }
  const bool may_rest = !of_failing.empty() && has_healthy_worker();
  for (const auto node : of_failing) {
    auto& health = parties_[workers_[node].who.party];
    const auto size = search.entries().size();
    if (may_rest && search.running() > 0 && size < health.probe_at) continue;
    if (give_order(workers_[node], 1, search, now, out))
      health.probe_at = size + (1U << std::min(health.failures_in_a_row, doublings_max)) / 8;
  }
}

bool worker_table::give_order(worker& one, std::size_t points_max, shared_search& search,
                              time_point now, effects& out) {
  std::vector<double> points;
  while (one.held.size() < points_max) {
    const auto task = search.take(one.who.is_trusted);
    if (!task) break;
    one.held.push_back(task->number);
    points.insert(points.end(), task->point.doubles().begin(), task->point.doubles().end());
  }
  if (one.held.empty()) return false;
  one.order = {{search.rounds() + 1},
               one.start,
               ++one.sequence,
               one.held,
               messages::tensor(std::span<const double>(points))};
  if (search_->time_limit.count() > 0)
    one.due = now + search_->time_limit * std::ssize(one.held) + silence_limit(plan_->options);
  set_state(one, worker_state::busy);
  send_order(one, out);
  return true;
}

void worker_table::send_order(const worker& one, effects& out) const {
  const messages::node_id to{one.who.node};
  out.letters.push_back({to.value, {plan_->graph->parent(to).value(), to, one.order}});
}

}  // namespace starling::actors
