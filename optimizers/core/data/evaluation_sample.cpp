#include "optimizers/core/data/evaluation_sample.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/split.hpp"

namespace starling::optimizers {

std::vector<std::uint32_t> stratified_sample(const dataset& examples,
                                             std::span<const std::size_t> sizes,
                                             std::size_t count) {
  const std::size_t all = examples.size();
  std::vector<std::uint32_t> order(all);
  std::ranges::iota(order, 0U);
  if (count == 0 || count >= all) return order;
  std::vector<std::size_t> site_of;
  for (std::size_t i = 0; i < sizes.size(); ++i) site_of.insert(site_of.end(), sizes[i], i);
  site_of.resize(all, sizes.size());
  std::ranges::stable_sort(
      order, {}, [&](std::uint32_t row) { return std::pair(site_of[row], examples.targets[row]); });
  std::vector<std::uint32_t> sample(count);
  for (std::size_t k = 0; k < count; ++k) sample[k] = order[(2 * k + 1) * all / (2 * count)];
  std::ranges::sort(sample);
  return sample;
}

std::vector<std::uint32_t> sampled_test_rows(const data_split& data, std::size_t count) {
  std::vector<std::size_t> sizes(data.members.size());
  std::ranges::transform(data.members, sizes.begin(), &member_examples::test);
  return stratified_sample(*data.test, sizes, count);
}

data_split with_sampled_evaluation(data_split data, std::size_t count) {
  if (count == 0) return data;
  if (data.validation && count < data.validation->size()) {
    const auto sizes = validation_sizes(data);
    data.validation = rows_of(*data.validation, stratified_sample(*data.validation, sizes, count));
  }
  if (!data.test || count >= data.test->size()) return data;
  const auto rows = sampled_test_rows(data, count);
  std::size_t end = 0;
  for (auto& site : data.members) {
    const auto first = std::exchange(end, end + site.test);
    site.test = static_cast<std::size_t>(
        std::ranges::count_if(rows, [&](std::uint32_t row) { return row >= first && row < end; }));
  }
  data.test = rows_of(*data.test, rows);
  return data;
}

}  // namespace starling::optimizers
