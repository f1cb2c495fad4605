#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <vector>

#include "aggregation/kernels/rows.hpp"
#include "aggregation/kernels/workers.hpp"
#include "messages/types/tensor.hpp"

namespace starling::aggregation::kernels {

/// The values of all rows there: row i from i · chosen.size() on. A tensor, whose storage is used
/// again in the next round.
///
/// Cost: O(m c) where nothing is mixed, else O(m n c); O(m c) memory, c = chosen.size().
messages::tensor values_at(const rows& from, std::span<const std::size_t> chosen);

/// For each row, how many of its values are above, at and below the origin.
using sign_counts = std::vector<std::array<std::size_t, 3>>;

/// The counts in each of `parts` equal parts of `chosen`; an empty origin is zero.
///
/// Cost: the time of `values_at`; a strip of the rows per thread.
std::vector<sign_counts> signs_at(const rows& all, std::span<const std::size_t> chosen,
                                  std::span<const float> origin, std::size_t parts,
                                  const workers& threads);

}  // namespace starling::aggregation::kernels
