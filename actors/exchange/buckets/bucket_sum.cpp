#include "actors/exchange/buckets/bucket_sum.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/external/work_tracker.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/bucket_keys.hpp"
#include "actors/exchange/buckets/bucket_session.hpp"
#include "actors/exchange/buckets/bucket_words.hpp"

namespace starling::actors {

using aggregation::secure_step;
using messages::node_id;
using messages::time_point;

namespace {

constexpr int requests_per_deadline = 5;

}  // namespace

messages::contribution bucket_row(const plan& run, std::size_t bucket, messages::tensor mean,
                                  std::uint64_t samples) {
  const auto weight = run.options.aggregation.weights.samples ? static_cast<double>(samples) : 1;
  return {run.buckets->members(bucket).front(), std::move(mean), {samples}, weight};
}

bucket_sum::bucket_sum(std::shared_ptr<const plan> shared, std::size_t bucket,
                       messages::round_number round, messages::tensor base, time_point now)
    : plan_(std::move(shared)), bucket_(bucket), round_(round), base_(std::move(base)) {
  combiner_.emplace(bucket_session(*plan_, bucket_, round_, base_),
                    aggregation::combiner_role::leader);
  restart_timers(now);
}

void bucket_sum::restart_timers(time_point now) {
  const messages::duration deadline = plan_->options.rounds.deadline;
  repeat_at_ = now + deadline / requests_per_deadline;
  overdue_at_ = now + deadline;
}

std::optional<time_point> bucket_sum::next_deadline() const {
  if (finished() || plan_->options.rounds.deadline.count() == 0) return std::nullopt;
  return std::min(repeat_at_, overdue_at_);
}

void bucket_sum::receive(node_id from, const messages::bucket_packet& packet, time_point now,
                         std::vector<bucket_request>& out) {
  if (finished() || packet.round != round_) return;
  const auto before = combiner_->step();
  const auto position = plan_->buckets->position_of(from);
  if (plan_->secure_keys->simulated()) inputs_.emplace_back(std::in_place, position, packet);
  const auto next = combiner_->receive(position, to_secure_packet(packet));
  if (!next) return count_rejection(*plan_, next.error());
  follow_step(*next, before, now, out);
  wake(now, out);
}

void bucket_sum::follow_step(const std::vector<aggregation::combiner_packet>& packets,
                             secure_step before, time_point now, std::vector<bucket_request>& out) {
  const auto step = combiner_->step();
  if (step == secure_step::finished) return take_sum();
  if (step != before) restart_timers(now);
  const auto members = plan_->buckets->members(bucket_);
  for (const auto& one : packets) {
    out.push_back({members[one.to], to_bucket_packet(round_, step, one.packet)});
  }
}

void bucket_sum::wake(time_point now, std::vector<bucket_request>& out) {
  if (finished()) return;
  const bool any_gone = plan_->presence && plan_->presence->any_gone();
  if (any_gone && std::ranges::all_of(missing(), [&](node_id m) { return plan_->gone(m); }) &&
      close_step(now, out)) {
    return;
  }
  const auto due = next_deadline();
  if (!due || now < *due) return;
  if (now >= overdue_at_) return pass_deadline(now, out);
  repeat_at_ = now + messages::duration(plan_->options.rounds.deadline) / requests_per_deadline;
  ask_again(out);
}

void bucket_sum::pass_deadline(time_point now, std::vector<bucket_request>& out) {
  const bool held = plan_->presence && plan_->presence->held();
  if (!held && !any_working(*plan_)) {
    ++deadlines_passed_;
    if (close_step(now, out)) return;
    if (deadlines_passed_ >= deadlines_max()) return give_up();
  }
  restart_timers(now);
  ask_again(out);
}

/// False: too few members have answered.
bool bucket_sum::close_step(time_point now, std::vector<bucket_request>& out) {
  const auto before = combiner_->step();
  if (plan_->secure_keys->simulated()) inputs_.emplace_back();
  const auto packets = combiner_->close_step();
  if (combiner_->step() == before) return false;
  follow_step(packets, before, now, out);
  return true;
}

/// The other buckets do not wait long for one whose hosts are known to be gone.
std::uint64_t bucket_sum::deadlines_max() const {
  const auto present = std::ranges::count_if(plan_->buckets->members(bucket_),
                                             [&](node_id m) { return !plan_->gone(m); });
  const bool too_few = static_cast<std::size_t>(present) < plan_->buckets->terms(bucket_).threshold;
  if (too_few && plan_->buckets->count() > 1) return 1;
  return std::max<std::uint64_t>(plan_->deadlines_missed_max(), 2) - 1;
}

void bucket_sum::ask_again(std::vector<bucket_request>& out) const {
  const auto step = combiner_->step();
  const auto members = plan_->buckets->members(bucket_);
  if (step == secure_step::keys) {
    for (const auto node : missing()) {
      if (!is_working(*plan_, node)) out.push_back({node, {round_, 0, {}, {}}, true});
    }
    return;
  }
  for (const auto& one : combiner_->repeat()) {
    out.push_back({members[one.to], to_bucket_packet(round_, step, one.packet), true});
  }
}

std::vector<node_id> bucket_sum::missing() const {
  const auto members = plan_->buckets->members(bucket_);
  std::vector<node_id> nodes;
  for (const auto position : combiner_->missing()) nodes.push_back(members[position]);
  return nodes;
}

void bucket_sum::take_sum() {
  const auto& sum = combiner_->sum();
  if (!sum) return give_up();
  const auto members = plan_->buckets->members(bucket_);
  for (const auto position : sum->survivors) survivors_.push_back(members[position]);
  auto mean = mean_model(*plan_, base_, sum->sum, survivors_.size(), round_);
  row_ = bucket_row(*plan_, bucket_, std::move(mean),
                    weight_of_sum(*plan_, base_, sum->sum, survivors_.size()));
  auto& counters = *plan_->counters;
  counters.buckets_summed.fetch_add(1, std::memory_order_relaxed);
  counters.bucket_dropouts.fetch_add(members.size() - survivors_.size(), std::memory_order_relaxed);
  combiner_.reset();
}

void bucket_sum::give_up() {
  if (finished()) return;
  plan_->counters->buckets_missing.fetch_add(1, std::memory_order_relaxed);
  combiner_.reset();
}

void bucket_sum::exchange(archive& a) {
  bool ended = finished();
  a(ended, round_, base_, repeat_at_, overdue_at_, deadlines_passed_, row_, survivors_);
  if (ended) return combiner_.reset();
  a(inputs_);
  if (!a.reading()) return;
  if (a.failed() || base_.size() != plan_->initial.size()) return a.reject();
  combiner_.emplace(bucket_session(*plan_, bucket_, round_, base_),
                    aggregation::combiner_role::leader);
  for (const auto& input : inputs_) {
    if (input) {
      static_cast<void>(combiner_->receive(input->first, to_secure_packet(input->second)));
    } else {
      static_cast<void>(combiner_->close_step());
    }
  }
}

}  // namespace starling::actors
