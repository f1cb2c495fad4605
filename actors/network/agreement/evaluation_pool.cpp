#include "actors/network/agreement/evaluation_pool.hpp"

#include <cmath>
#include <iterator>

#include "aggregation/robust/claim_bounds.hpp"

namespace starling::actors {

void evaluation_pool::add(std::size_t host, std::uint64_t round, const figures& measured) {
  auto& own = by_host_[host];
  own.next_round = round + 1;
  // After a restart, later rounds are computed again.
  own.by_round.erase(own.by_round.lower_bound(round), own.by_round.end());
  if (measured.examples > 0) own.by_round[round] = measured;
  if (own.by_round.size() > rounds_kept_max) own.by_round.erase(own.by_round.begin());
}

bool evaluation_pool::has_passed(std::size_t host, std::uint64_t round) const {
  return by_host_[host].next_round > round;
}

evaluation_pool::figures evaluation_pool::pooled(std::uint64_t round,
                                                 const std::vector<bool>& counted,
                                                 std::size_t liars) const {
  std::vector<aggregation::weighted_claim> losses;
  std::vector<aggregation::weighted_claim> accuracies;
  bool is_stale = false;
  for (std::size_t host = 0; host < by_host_.size(); ++host) {
    const auto& rounds = by_host_[host].by_round;
    const auto after = rounds.upper_bound(round);
    if (!counted[host]) continue;
    if (after == rounds.begin()) {
      const bool has_no_examples = rounds.empty() && by_host_[host].next_round > 0;
      is_stale = is_stale || !has_no_examples;
      continue;
    }
    const auto& [measured_in, last] = *std::prev(after);
    is_stale = is_stale || measured_in != round;
    const auto weight = static_cast<double>(last.examples);
    losses.push_back({last.loss, weight});
    if (!std::isnan(last.accuracy)) accuracies.push_back({last.accuracy, weight});
  }
  // So few claims could all be false, or be outweighed by false ones.
  if (losses.size() <= 2 * liars) losses.clear();
  if (accuracies.size() <= 2 * liars) accuracies.clear();
  return {aggregation::bounded_mean(losses, liars), aggregation::bounded_mean(accuracies, liars), 0,
          is_stale};
}

}  // namespace starling::actors
