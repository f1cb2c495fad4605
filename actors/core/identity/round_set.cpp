#include "actors/core/identity/round_set.hpp"

#include <algorithm>
#include <map>
#include <sstream>

namespace starling::actors {

bool round_set::insert(std::uint64_t first, std::uint64_t last) {
  if (first == 0 || last < first) return false;
  // The runs from `begin` to `end` overlap the new one, or touch it.
  const auto index_of = [this](auto place) {
    return static_cast<std::size_t>(place - bounds_.begin());
  };
  const auto begin = index_of(std::ranges::lower_bound(bounds_, first - 1)) / 2 * 2;
  const auto end =
      (index_of(std::ranges::upper_bound(bounds_, std::max(last, last + 1))) + 1) / 2 * 2;
  if (begin < end) {
    if (bounds_[begin] <= first && last <= bounds_[begin + 1]) return false;
    first = std::min(first, bounds_[begin]);
    last = std::max(last, bounds_[end - 1]);
  }
  const auto at = bounds_.erase(bounds_.begin() + static_cast<std::ptrdiff_t>(begin),
                                bounds_.begin() + static_cast<std::ptrdiff_t>(end));
  bounds_.insert(at, {first, last});
  return true;
}

bool round_set::insert(const round_set& other) {
  bool any = false;
  for (std::size_t i = 0; i < other.bounds_.size(); i += 2)
    any = insert(other.bounds_[i], other.bounds_[i + 1]) || any;
  return any;
}

std::uint64_t round_set::count(std::uint64_t last) const {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < bounds_.size() && bounds_[i] <= last; i += 2)
    sum += std::min(bounds_[i + 1], last) - bounds_[i] + 1;
  return sum;
}

round_set round_set::without(const round_set& other) const {
  round_set rest;
  for (std::size_t i = 0; i < bounds_.size(); i += 2) {
    auto first = bounds_[i];
    const auto last = bounds_[i + 1];
    auto j = static_cast<std::size_t>(std::ranges::lower_bound(other.bounds_, first) -
                                      other.bounds_.begin()) /
             2 * 2;
    for (; j < other.bounds_.size() && other.bounds_[j] <= last; j += 2) {
      rest.insert(first, other.bounds_[j] - 1);
      first = other.bounds_[j + 1] + 1;
    }
    rest.insert(first, last);
  }
  return rest;
}

bool round_set::is_valid(std::uint64_t last) const {
  if (bounds_.size() % 2 != 0 || this->last() > last) return false;
  for (std::size_t i = 0; i < bounds_.size(); i += 2) {
    const bool is_apart =
        i == 0 ? bounds_[i] > 0 : bounds_[i] > bounds_[i - 1] && bounds_[i] - bounds_[i - 1] > 1;
    if (!is_apart || bounds_[i] > bounds_[i + 1]) return false;
  }
  return true;
}

round_set round_set::backed_by(std::span<const weighted> claims, std::size_t doubted) {
  std::map<std::uint64_t, std::int64_t> steps;  // how the weight changes before each round
  for (const auto& [rounds, weight] : claims) {
    for (std::size_t i = 0; i < rounds->bounds_.size(); i += 2) {
      steps[rounds->bounds_[i]] += static_cast<std::int64_t>(weight);
      steps[rounds->bounds_[i + 1] + 1] -= static_cast<std::int64_t>(weight);
    }
  }
  round_set backed;
  std::int64_t weight = 0;
  std::uint64_t since = 0;
  for (const auto& [round, step] : steps) {
    if (weight > static_cast<std::int64_t>(doubted)) backed.insert(since, round - 1);
    weight += step;
    since = round;
  }
  return backed;
}

std::string round_set::to_text() const {
  std::string text;
  for (const auto bound : bounds_) text += (text.empty() ? "" : " ") + std::to_string(bound);
  return text;
}

round_set round_set::from_text(const std::string& text) {
  round_set set;
  std::istringstream numbers(text);
  for (std::uint64_t first = 0, last = 0; numbers >> first >> last;) set.insert(first, last);
  return set;
}

}  // namespace starling::actors
