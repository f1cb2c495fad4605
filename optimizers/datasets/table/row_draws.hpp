#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/data/partition.hpp"

// Splits in which adding or removing a row moves no other row; see docs/decisions/0024.

namespace starling::optimizers {

/// Returns a number in [0, 1) for each of `count` rows from `first` on. It depends on the seed, the
/// purpose, the row's contents and how many identical rows precede it.
[[nodiscard]] std::vector<double> row_draws(const dataset& rows, std::size_t first,
                                            std::size_t count, std::uint64_t seed,
                                            std::string_view purpose);

/// Holds out each row with probability `test_fraction`. Both halves are in the order of the draws.
[[nodiscard]] data_split split_by_row(const dataset& whole, double test_fraction,
                                      std::uint64_t seed);

/// Gives each of `count` rows from `first` on to one of `nodes` nodes. A node may get none.
///
/// Errors: a scheme other than iid, dirichlet and quantity_skew; dirichlet without classes.
messages::result<shares, data_error> partition_by_row(const dataset& train, std::size_t first,
                                                      std::size_t count,
                                                      const starling::partition::options& scheme,
                                                      std::size_t nodes, std::uint64_t seed);

/// Returns a data set like `whole` that has only these rows.
[[nodiscard]] dataset select_rows(const dataset& whole, std::span<const std::uint32_t> rows);

}  // namespace starling::optimizers
