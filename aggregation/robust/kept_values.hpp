#pragma once

#include <cstddef>
#include <span>

#include "aggregation/gathering.hpp"

namespace starling::aggregation {

// How much each row counts where a rule works by coordinates: in each it takes the mean of some of
// the values, and who has one of them has an equal part of it.
//
// The rule is done again at `heard.sampled()` coordinates, one drawn from each of as many equal
// stretches; at all of them where there are no more. A coordinate counts by how far what is kept
// there is from the origin: where nothing moves it is no matter whose value was taken. Where all
// proposals agree nobody is kept or left out. Equal values share what they get.
//
// Cost: O(c n log n) time for c coordinates, O(c n²) where rows are mixed; nothing where c is 0.

/// Where the values of ranks first … last - 1 are kept (0 is the smallest).
void count_ranks(gathering& heard, std::size_t first, std::size_t last);

/// Where of the rows `picked` those `keep` values are kept that are nearest to the centre.
void count_nearest(gathering& heard, std::span<const std::size_t> picked, rank_range centre,
                   std::size_t keep);
/// The same of all rows.
void count_nearest(gathering& heard, rank_range centre, std::size_t keep);

}  // namespace starling::aggregation
