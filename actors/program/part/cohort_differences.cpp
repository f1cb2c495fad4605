#include "actors/program/part/cohort_differences.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <unordered_map>

namespace starling::programs {

std::optional<std::size_t> cohort_differences::add(const std::vector<std::uint64_t>& left_out) {
  if (std::ranges::count(cohorts_, left_out) > 0) return 0;
  for (const auto& earlier : cohorts_) {
    std::vector<std::uint64_t> differing;
    std::ranges::set_symmetric_difference(earlier, left_out, std::back_inserter(differing));
    if (differing.size() < smallest_) return differing.size();
  }
  if (cohorts_.size() == cohorts_max) return std::nullopt;
  cohorts_.push_back(left_out);
  const auto rows = cohorts_.size() > 2 ? by_combination() : 0;
  if (rows != 0U) cohorts_.pop_back();
  return rows;
}

// The cohorts divide the table into parts. If on the large parts the last cohort is a linear
// combination of the others, what remains of it lies in the small parts.
std::optional<std::size_t> cohort_differences::by_combination() const {
  std::unordered_map<std::uint64_t, std::uint64_t> lacking;  // by line: the cohorts that lack it
  for (std::size_t i = 0; i < cohorts_.size(); ++i) {
    for (const auto line : cohorts_[i]) lacking[line] |= std::uint64_t{1} << i;
  }
  std::map<std::uint64_t, std::size_t> sizes;
  for (const auto& line : lacking) ++sizes[line.second];
  if (const auto shared = rows_ - lacking.size(); shared > 0) sizes[0] = shared;
  if (std::ranges::none_of(sizes, [this](const auto& part) { return part.second < smallest_; }))
    return 0;
  if (sizes.size() > parts_max) return std::nullopt;
  const std::vector<std::pair<std::uint64_t, std::size_t>> parts(sizes.begin(), sizes.end());
  const auto on_large_parts = [&](const std::vector<double>& a, const std::vector<double>& b) {
    double sum = 0;
    for (std::size_t j = 0; j < parts.size(); ++j)
      sum += parts[j].second < smallest_ ? 0 : a[j] * b[j];
    return sum;
  };
  std::vector<std::vector<double>> basis;
  std::vector<double> rest;
  bool is_combination = false;
  for (std::size_t i = 0; i < cohorts_.size(); ++i) {
    rest.clear();
    for (const auto& part : parts) rest.push_back((part.first >> i & 1U) == 0 ? 1 : 0);
    for (const auto& earlier : basis) {
      const double share = on_large_parts(rest, earlier) / on_large_parts(earlier, earlier);
      for (std::size_t j = 0; j < rest.size(); ++j) rest[j] -= share * earlier[j];
    }
    is_combination = on_large_parts(rest, rest) < 1e-9;
    if (!is_combination) basis.push_back(rest);
  }
  std::size_t rows = 0;
  for (std::size_t j = 0; j < parts.size(); ++j)
    rows += std::abs(rest[j]) > 1e-6 ? parts[j].second : 0;
  return is_combination && rows < smallest_ ? rows : 0;
}

}  // namespace starling::programs
