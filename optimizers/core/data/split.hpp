#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <unordered_map>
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

/// Numbers in [0, 1) that follow from a seed, a content, and how often that content came before.
class content_draws {
 public:
  explicit content_draws(std::uint64_t seed) : seed_(seed) {}

  [[nodiscard]] static std::uint64_t word_of(std::span<const std::byte> content);
  double next(std::uint64_t word);

 private:
  std::uint64_t seed_;
  std::unordered_map<std::uint64_t, std::uint64_t> copies_;
};

/// As `split`, but a keyed hash of its inputs holds each example out with probability
/// `test_fraction`, so that no other example or class moves it. Both halves are in the order of the
/// hashes. A half that `split` would fill gets at least one example.
messages::result<data_split, data_error> split_by_hash(const dataset& whole, double test_fraction,
                                                       std::uint64_t seed);

/// A data set like `whole` with only these examples.
[[nodiscard]] std::shared_ptr<const dataset> rows_of(const dataset& whole,
                                                     std::vector<std::uint32_t> rows);

/// How many validation examples each site in this process has, one after the other.
[[nodiscard]] std::vector<std::size_t> validation_sizes(const data_split& data);

}  // namespace starling::optimizers
