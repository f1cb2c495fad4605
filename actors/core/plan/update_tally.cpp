#include "actors/core/plan/update_tally.hpp"

namespace starling::actors {

using messages::node_id;

void update_tally::note_awaited(node_id member, std::span<const node_id> senders) {
  if (member.value >= awaited_.size()) return;
  has_begun_ = true;
  std::vector<std::size_t> now;
  for (const auto sender : senders) {
    const auto host = home_->host_of(sender);
    if (now.empty() || now.back() != host) now.push_back(host);
  }
  for (const auto host : now) ++hosts_[host].awaited_by;
  for (const auto host : awaited_[member.value]) --hosts_[host].awaited_by;
  awaited_[member.value] = std::move(now);
}

void update_tally::count_round(messages::round_number number, std::span<const node_id> answered,
                               std::span<const node_id> missing) {
  for (const auto sender : answered) ++hosts_[home_->host_of(sender)].expected;
  for (const auto sender : missing) {
    auto& host = hosts_[home_->host_of(sender)];
    ++host.expected;
    ++host.missed;
    for (auto last = host.last_missed.load(); last < number.value;) {
      if (!host.last_missed.compare_exchange_weak(last, number.value)) continue;
      ++host.rounds_missed;
      break;
    }
  }
}

}  // namespace starling::actors
