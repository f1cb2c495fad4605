#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {

/// The ascending positions of `count` examples, in which each site and each class has its share to
/// within one example. A quantity is covered over its range. `sizes`: how many examples each site
/// has, one after the other; empty: they are of one site. All of them if `count` is 0 or too large.
[[nodiscard]] std::vector<std::uint32_t> stratified_sample(const dataset& examples,
                                                           std::span<const std::size_t> sizes,
                                                           std::size_t count);

/// `data` with only such a sample of its test set, and of its validation set.
[[nodiscard]] data_split with_sampled_evaluation(data_split data, std::size_t count);

/// The positions in `data.test` of that sample.
[[nodiscard]] std::vector<std::uint32_t> sampled_test_rows(const data_split& data,
                                                           std::size_t count);

}  // namespace starling::optimizers
