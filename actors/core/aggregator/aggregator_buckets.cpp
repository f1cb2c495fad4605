// An aggregator whose children mask their updates: it sums each bucket, and gives the rule the
// means. docs/protocols/buckets.md has the exchange.

#include <algorithm>
#include <chrono>
#include <iterator>
#include <string>
#include <utility>
#include <variant>

#include "actors/core/aggregator/aggregator.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/core/plan/update_tally.hpp"

namespace starling::actors {

bool aggregator::hear_buckets(const messages::letter& what, messages::time_point now,
                              effects& out) {
  if (std::holds_alternative<messages::model_update>(what.what) ||
      std::holds_alternative<messages::range_list>(what.what)) {
    refused_.push_back({what.from, messages::refusal::unknown_sender});  // it is not masked
    return true;
  }
  const auto* packet = std::get_if<messages::bucket_packet>(&what.what);
  if (packet == nullptr) return false;
  if (!collecting_) return true;
  std::vector<bucket_request> requests;
  buckets_->receive(what.from, *packet, now, requests);
  serve_buckets(std::move(requests), now, out);
  return true;
}

void aggregator::wake_buckets(messages::time_point now, effects& out) {
  if (plan_->heals() && plan_->presence->held()) was_held_ = true;
  std::vector<bucket_request> requests;
  buckets_->wake(now, requests);
  serve_buckets(std::move(requests), now, out);
}

void aggregator::serve_buckets(std::vector<bucket_request> requests, messages::time_point now,
                               effects& out) {
  constexpr auto held_for = std::chrono::milliseconds(250);
  for (auto& request : requests) {
    if (request.packet.control.empty()) {
      call(request.to, now, out);  // the call itself may have been lost
    } else {
      send(request.to, std::move(request.packet), out);
    }
  }
  held_until_.reset();
  if (!buckets_->complete()) return;
  if (plan_->presence && plan_->presence->held()) {
    held_until_ = now + held_for;
    return;
  }
  close_buckets(out);
}

void aggregator::close_buckets(effects& out) {
  collecting_ = false;
  auto sums = buckets_->take();
  if (const auto& tally = plan_->counters->updates) {
    std::vector<messages::node_id> lost;
    std::ranges::set_difference(round_.missing(), sums.survivors, std::back_inserter(lost));
    tally->count_round(number_, sums.survivors, lost);
  }
  auto decided = jury_.decide(sums.rows, number_, origin());
  decided.refused.clear();  // a verdict on a bucket says nothing about any one of its members
  if (!decided.combined && sums.rows.size() < sums.buckets) {
    decided.failure += "; " + std::to_string(sums.buckets - sums.rows.size()) + " of " +
                       std::to_string(sums.buckets) + " buckets did not keep the " +
                       std::to_string(plan_->buckets->terms(0).threshold) +
                       " members that a secure sum needs";
  }
  conclude(std::move(decided), std::move(sums.survivors), out);
}

}  // namespace starling::actors
