#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"

namespace starling::optimizers {

/// Which examples are learned from and which are held out.
struct split_order {
  std::vector<std::uint32_t> train;
  std::vector<std::uint32_t> test;
};

/// Puts 0 … count-1 in an order drawn from the seed; the last `test_fraction` of it (rounded) is
/// the test set. Refuses a fraction outside [0, 1) and a split that leaves nothing to learn from.
messages::result<split_order, data_error> draw_split(std::size_t count, double test_fraction,
                                                     std::uint64_t seed);

/// The seed that splits a site's own data: the swarm's, so that the site holds out the examples it
/// would alone. `by_file_name` gives the one that older checkpoints were trained with.
std::uint64_t split_seed(std::uint64_t seed, const std::filesystem::path& data, bool by_file_name);

/// The two halves of `whole` as data sets of their own.
messages::result<data_split, data_error> split(const dataset& whole, double test_fraction,
                                               std::uint64_t seed);

}  // namespace starling::optimizers
