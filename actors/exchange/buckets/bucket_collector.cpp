#include "actors/exchange/buckets/bucket_collector.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "messages/types/timer_table.hpp"

namespace starling::actors {

void bucket_collector::open(messages::round_number round, std::span<const messages::node_id> called,
                            const messages::tensor& base, messages::time_point now) {
  static_cast<void>(take());
  for (const auto node : called) {
    const std::size_t bucket = plan_->buckets->bucket_of(node);
    const auto at = sums_.try_emplace(bucket, plan_, bucket, round, base, now).first;
    due_ = at->second.next_deadline();
  }
}

void bucket_collector::receive(messages::node_id from, const messages::bucket_packet& packet,
                               messages::time_point now, std::vector<bucket_request>& out) {
  if (!plan_->buckets->contains(from)) return;
  const auto at = sums_.find(plan_->buckets->bucket_of(from));
  if (at == sums_.end() || at->second.finished()) return;
  at->second.receive(from, packet, now, out);
  note_if_finished(at->second);
  due_ = messages::earlier(due_, at->second.next_deadline());
}

void bucket_collector::wake(messages::time_point now, std::vector<bucket_request>& out) {
  due_.reset();
  for (auto& [bucket, sum] : sums_) {
    if (sum.finished()) continue;
    sum.wake(now, out);
    note_if_finished(sum);
    due_ = messages::earlier(due_, sum.next_deadline());
  }
}

void bucket_collector::note_if_finished(const bucket_sum& sum) {
  if (sum.finished()) ++finished_;
  if (sum.row()) ++summed_;
}

std::optional<messages::time_point> bucket_collector::next_deadline() const {
  return due_;
}

bool bucket_collector::complete() const {
  const double quorum = plan_->options.rounds.quorum * static_cast<double>(sums_.size());
  const bool enough = summed_ > 0 && static_cast<double>(summed_) >= std::ceil(quorum - 1e-9);
  return enough || finished_ == sums_.size();
}

bucket_collector::outcome bucket_collector::take() {
  outcome all;
  all.buckets = sums_.size();
  for (auto& [bucket, sum] : sums_) {
    sum.give_up();
    if (const auto& row = sum.row()) all.rows.push_back(*row);
    all.survivors.insert(all.survivors.end(), sum.survivors().begin(), sum.survivors().end());
  }
  std::ranges::sort(all.survivors);
  sums_.clear();
  finished_ = summed_ = 0;
  due_.reset();
  return all;
}

std::vector<messages::node_id> bucket_collector::missing() const {
  std::vector<messages::node_id> all;
  for (const auto& [bucket, sum] : sums_) {
    if (!sum.finished()) std::ranges::copy(sum.missing(), std::back_inserter(all));
  }
  return all;
}

void bucket_collector::exchange(archive& a) {
  a(finished_, summed_, due_);
  for (std::size_t bucket = 0; bucket < plan_->buckets->count(); ++bucket) {
    bool is_open = sums_.contains(bucket);
    a(is_open);
    if (!is_open) continue;
    const auto entry = sums_.try_emplace(bucket, plan_, bucket, messages::round_number{1},
                                         plan_->initial, messages::time_point{});
    a(entry.first->second);
  }
}

}  // namespace starling::actors
