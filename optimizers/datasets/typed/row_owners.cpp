#include "optimizers/datasets/typed/row_owners.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <numeric>

#include "messages/assertion.hpp"

namespace starling::optimizers {

row_owners::row_owners(const value_numbers& persons) : order_(persons.by_row.size()) {
  std::vector<std::uint32_t> starts(persons.count + 1);
  for (const auto person : persons.by_row) ++starts[person + 1];
  std::partial_sum(starts.begin(), starts.end(), starts.begin());
  for (std::uint32_t row = 0; row < order_.size(); ++row)
    order_[starts[persons.by_row[row]]++] = {persons.by_row[row], row};
}

bool row_owners::have_values(std::span<const double> values, std::size_t people) const {
  std::size_t found = 0;
  for (std::size_t i = 0, last = values.size(); i < values.size() && found < people; ++i) {
    const auto [person, row] = at(i);
    if (!std::isnan(values[row]) && std::exchange(last, person) != person) ++found;
  }
  return found >= people;
}

std::pair<double, double> row_owners::mean_extremes(std::span<const double> values,
                                                    std::size_t people) const {
  std::vector<double> lows, highs;
  for (std::size_t i = 0, last = values.size(); i < values.size(); ++i) {
    const auto [person, row] = at(i);
    const double x = values[row];
    if (std::isnan(x)) continue;
    if (std::exchange(last, person) != person) {
      lows.push_back(x);
      highs.push_back(x);
    }
    lows.back() = std::min(lows.back(), x);
    highs.back() = std::max(highs.back(), x);
  }
  STARLING_ASSERT(people > 0 && lows.size() >= people, "enough people have a value");
  const auto mean_of_first = [people](std::vector<double>& all, auto order) {
    const auto end = all.begin() + static_cast<std::ptrdiff_t>(people);
    std::partial_sort(all.begin(), end, all.end(), order);
    return std::accumulate(all.begin(), end, 0.0) / static_cast<double>(people);
  };
  const double low = mean_of_first(lows, std::less());
  return {low, std::max(low, mean_of_first(highs, std::greater()))};
}

}  // namespace starling::optimizers
