#include "actors/knowledge/patterns/experience.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <tuple>

namespace starling::knowledge {

namespace {

void add_count(std::uint32_t& count, std::uint32_t more) {
  count += std::min(more, std::numeric_limits<std::uint32_t>::max() - count);
}

/// How far `added` observations move a mean. No `pow`, so that JavaScript gets the same bits.
double combined_step(double visits, double added, double step) {
  if (added == 1) return std::max(1 / (visits + 1), step);
  const double plain = step > 0 ? std::clamp(std::floor(1 / step) - visits, 0.0, added) : added;
  double kept = visits / (visits + plain);
  double factor = 1 - step;
  for (auto left = static_cast<std::uint32_t>(added - plain); left > 0; left /= 2) {
    if (left % 2 == 1) kept *= factor;
    factor *= factor;
  }
  return 1 - kept;
}

void add_outcomes(pattern_entry& entry, const pattern_entry& later, double rate, bool fades) {
  struct outcome {
    std::uint32_t count = 0;
    double share = 0;
  };
  std::map<std::string, outcome> outcomes;
  const auto add = [&](const pattern_entry& from, double part) {
    const auto weights = next_weights(from);
    const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
    for (std::size_t i = 0; i < weights.size(); ++i) {
      const auto& [state, count] = from.next[i];
      if (outcomes.size() == next_states_max && !outcomes.contains(state)) {
        outcomes.erase(std::ranges::min_element(outcomes, {},
                                                [](const auto& one) { return one.second.share; }));
      }
      add_count(outcomes[state].count, count);
      outcomes[state].share += part * weights[i] / total;
    }
  };
  add(entry, 1 - rate);
  add(later, rate);
  const bool has_shares =
      outcomes.size() > 1 && (fades || !entry.shares.empty() || !later.shares.empty());
  entry.next.clear();
  entry.shares.clear();
  for (const auto& [state, one] : outcomes) {
    entry.next.emplace_back(state, one.count);
    if (has_shares) entry.shares.push_back(std::clamp(one.share, share_min, 1.0));
  }
}

pattern_source source_in(const pattern_entry& entry, std::uint64_t incarnation) {
  const auto found = std::ranges::find(entry.sources, incarnation, &pattern_source::incarnation);
  return found == entry.sources.end() ? pattern_source{incarnation, 0, 0, entry.unlisted_until}
                                      : *found;
}

void set_source(pattern_entry& entry, const pattern_source& source) {
  auto& all = entry.sources;
  std::erase_if(all, [&](const auto& one) { return one.incarnation == source.incarnation; });
  all.push_back(source);
  if (all.size() <= pattern_sources_max) return;
  const auto oldest = std::ranges::min_element(all, {}, &pattern_source::time);
  entry.unlisted_until = std::max(entry.unlisted_until, oldest->time);
  all.erase(oldest);
}

bool lacks_source(const pattern_entry& entry, const pattern_source& source) {
  const auto known = source_in(entry, source.incarnation);
  return source.visits > known.visits && source.time > known.time;
}

pattern_entry with_sources_of(const pattern_entry& base, const pattern_entry& other, double step) {
  pattern_entry all = base;
  all.time = std::max(base.time, other.time);
  pattern_entry added = other;
  added.visits = 0;
  double reward_sum = 0;
  for (const auto& source : other.sources) {
    if (!lacks_source(base, source)) continue;
    const auto known = source_in(base, source.incarnation);
    add_count(added.visits, source.visits - known.visits);
    reward_sum += source.reward_sum - known.reward_sum;
    set_source(all, source);
  }
  if (added.visits == 0) return all;
  // After more observations, the other's running mean is theirs, and has the recent ones on top.
  if (added.visits * step <= 1) added.reward = reward_sum / added.visits;
  if (added.visits < other.visits) {
    added.shares = next_weights(other);
    for (auto& one : added.next) {
      one.second = static_cast<std::uint32_t>(
          std::ceil(static_cast<double>(one.second) * added.visits / other.visits));
    }
  }
  add_experience(all, added, step);
  return all;
}

}  // namespace

std::vector<double> next_weights(const pattern_entry& entry) {
  std::vector<double> weights(entry.next.size());
  for (std::size_t i = 0; i < weights.size(); ++i)
    weights[i] = entry.shares.empty() ? entry.next[i].second : entry.shares[i] * entry.visits;
  return weights;
}

void add_experience(pattern_entry& entry, const pattern_entry& later, double step) {
  const double visits = entry.visits;
  const double rate = combined_step(visits, later.visits, step);
  entry.reward =
      std::clamp(entry.reward + (later.reward - entry.reward) * rate, -reward_max, reward_max);
  add_outcomes(entry, later, rate, (visits + later.visits) * step > 1);
  entry.time = std::max(entry.time, later.time);
  add_count(entry.visits, later.visits);
}

void add_observation(pattern_entry& entry, const pattern_entry& observed, double step) {
  auto source = source_in(entry, observed.sources.at(0).incarnation);
  add_count(source.visits, 1);
  source.reward_sum += observed.reward;
  source.time = observed.time;
  set_source(entry, source);
  add_experience(entry, observed, step);
}

void merge_experience(pattern_entry& entry, const pattern_entry& other, double step) {
  if (other.unlisted_until <= entry.unlisted_until &&
      std::ranges::none_of(other.sources,
                           [&](const auto& one) { return lacks_source(entry, one); }))
    return;
  // Only listed sources can be added. If both orders are possible, the later ones go on top.
  const bool is_base =
      std::tie(entry.unlisted_until, other.time) > std::tie(other.unlisted_until, entry.time);
  auto all = is_base ? with_sources_of(entry, other, step) : with_sources_of(other, entry, step);
  if (all.visits == other.visits && other.time >= entry.time) all = other;
  if (all.visits > entry.visits) entry = std::move(all);
}

void remove_experience(pattern_entry& entry, const pattern_entry& earlier) {
  auto next = entry.next;
  for (auto& one : next) {
    for (const auto& old : earlier.next) {
      if (old.first == one.first) one.second -= std::min(one.second, old.second);
    }
  }
  std::erase_if(next, [](const auto& one) { return one.second == 0; });
  if (!next.empty()) entry.next = std::move(next);
  entry.shares.clear();
  entry.sources.clear();
  entry.visits -= std::min(entry.visits - 1, earlier.visits);
}

}  // namespace starling::knowledge
