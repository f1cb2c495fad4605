#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "aggregation/kernels/rows.hpp"
#include "aggregation/kernels/sum_order.hpp"
#include "aggregation/kernels/workers.hpp"

namespace starling::aggregation::kernels {

/// Cosines between m vectors row i - origin: C[i m + j]. A vector of length zero has none with any.
///
/// The vectors are scaled to length 1 before they are compared: with lengths of 1e-30 and 1e30 a
/// cosine keeps the digits of a float. The same bits on every instruction set.
///
/// Shape:  m squared lengths; an empty origin is zero.
/// Cost:   O(m² d) time, O(m²) memory and a strip of the rows.
std::vector<double> cosines(const rows& vectors, std::span<const float> origin,
                            std::span<const double> squared_lengths, const workers& threads);

/// The cosine of each with vector `reference`. Cost: O(m d) time.
std::vector<double> cosines_with(std::size_t reference, const rows& vectors,
                                 std::span<const float> origin,
                                 std::span<const double> squared_lengths, const workers& threads);

// The steps of both, for a device: scale the vectors, sum their distances, and convert those.

/// What brings each vector to length 1.
std::vector<double> unit_scales(std::span<const double> squared_lengths);
sum_order order_of_cosines(const rows& vectors);
sum_order order_of_cosines_with(const rows& vectors);
/// Of the squared distances between the scaled vectors.
std::vector<double> to_cosines(std::vector<double> distances,
                               std::span<const double> squared_lengths);
std::vector<double> to_cosines_with(std::size_t reference, std::vector<double> distances,
                                    std::span<const double> squared_lengths);

}  // namespace starling::aggregation::kernels
