// A node of a mesh with secure aggregation: it sums its bucket with its mates, and announces the
// bucket's mean in place of its own update. docs/protocols/buckets.md has the exchange.

#include <algorithm>
#include <string>
#include <utility>

#include "actors/core/external/work_tracker.hpp"
#include "actors/core/node/node.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/registry.hpp"

namespace starling::actors {

using messages::node_id;
using messages::time_point;

namespace {

/// Whether so many mates have announced a mean that the rest cannot make another.
bool is_summed_by_mates(const bucket_layout& layout, node_id self, const round& open) {
  const auto bucket = layout.bucket_of(self);
  const auto terms = layout.terms(bucket);
  const auto finished = std::ranges::count_if(open.contributions(), [&](const auto& one) {
    return layout.contains(one.sender) && layout.bucket_of(one.sender) == bucket &&
           one.samples.value >= terms.threshold;
  });
  return static_cast<std::size_t>(finished) + terms.threshold > terms.size;
}

}  // namespace

/// Masks are bound to the model, so all nodes must start from the same one.
void node::join_bucket() {
  bucket_ = modules().mask_peer(id_, plan_);
  if (strategy_->parameters() != plan_->initial) strategy_->adopt({plan_->initial, {}}, {});
}

/// Until the sum has ended, `mine_` holds only the common model, and requests get a heartbeat.
void node::submit_to_bucket() {
  auto update = take_update();
  mine_.parameters = update.base;
  if (telling_ == telling::told) bucket_->submit(std::move(update));
  telling_ = telling::withheld;
}

void node::hear_bucket(node_id from, const messages::bucket_packet& packet, time_point now,
                       effects& out) {
  std::vector<bucket_request> requests;
  bucket_->receive(from, packet, now, requests);
  for (auto& request : requests) send(request.to, std::move(request.packet), out);
  if (summing()) progress(now, out);
}

/// Mates may have finished the sum before this node restarted, and need it for their vote.
void node::continue_bucket(time_point now, effects& out) {
  std::vector<bucket_request> requests;
  bucket_->wake(now, requests);
  const auto deadline = plan_->options.rounds.deadline;
  const bool is_late = summing() && deadline.count() > 0 && now >= round_.opened() + 2 * deadline;
  for (auto& request : requests) {
    if (is_late && request.packet.control.empty() && !is_working(*plan_, request.to) &&
        std::ranges::binary_search(round_.missing(), request.to))
      request_update(request.to, out);
    send(request.to, std::move(request.packet), out);
  }
  if (!bucket_->finished()) {
    if (!is_late || !is_summed_by_mates(*plan_->buckets, id_, round_)) return;
    bucket_->enter(number_);
  } else if (auto row = bucket_->take()) {
    mine_.samples = row->samples;
    mine_.parameters = std::move(row->parameters);
  }
  telling_ = telling::told;
  tell_all(mine_, out);
  offer(id_, mine_, now);
}

void node::close_buckets(time_point now, effects& out) {
  const auto rows = modules().announced_bucket_means(*plan_, round_.take(), number_);
  std::size_t survivors = 0;
  for (const auto& row : rows) survivors += row.samples.value;
  const auto present = strategy_->parameters();
  auto decided = jury_->decide(rows, number_, present);
  // A verdict on a bucket says nothing about any one of its members.
  decided.refused.clear();
  decided.counted.clear();
  if (auto& combined = decided.combined) {
    combined->parameters = jury_->next_model(present, std::move(combined->parameters), number_);
  } else {
    decided.failure += "; a bucket counts only if it keeps " +
                       std::to_string(plan_->buckets->terms(0).threshold) + " members";
  }
  put_to_vote(std::move(decided), rows, survivors, now, out);
}

/// Mates stand in only once the missing have been asked for, so that a liar cannot be the only one
/// heard by being first.
std::size_t node::count_not_awaited() const {
  if (!asked_ && !(plan_->presence && plan_->presence->any_gone())) return 0;
  const auto missing = round_.missing();
  const auto has_answered = [&](node_id mate) {
    return !std::ranges::binary_search(missing, mate);
  };
  return static_cast<std::size_t>(std::ranges::count_if(missing, [&](node_id peer) {
    return plan_->gone(peer) ||
           (asked_ && std::ranges::any_of(plan_->buckets->mates_of(peer), has_answered));
  }));
}

bool node::has_dropped_out(node_id peer, std::span<const node_id> missing) const {
  if (alive_.furthest_of(peer)) return false;
  return std::ranges::any_of(plan_->buckets->mates_of(peer), [&](node_id mate) {
    return alive_.furthest_of(mate).has_value() || !std::ranges::binary_search(missing, mate);
  });
}

}  // namespace starling::actors
