#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "messages/types/result.hpp"
#include "optimizers/search/problems/tsplib_text.hpp"

namespace starling::optimizers {

/// Of two cities, where the file lists distances.
inline constexpr std::int32_t listed_distance_max = 1'000'000'000;

/// Distances as whole numbers, also where the file has fractions: 8.1 is 81 of 10 parts.
struct listed_distances {
  std::vector<std::int32_t> all;  ///< Shape: cities × cities.
  std::int32_t parts = 1;         ///< What 1 in the file is here: a power of ten.
};

/// The nine names of EDGE_WEIGHT_FORMAT: "FULL_MATRIX, UPPER_ROW, …".
std::string matrix_format_names();
bool is_matrix_format(std::string_view name);

/// The numbers of an EDGE_WEIGHT_SECTION. `format`: one of the nine.
///
/// Distances with more digits than 31 bits hold are rounded to the last that fits.
/// Errors: data_error with the line, unless there are as many as the format asks for, from 0 to
/// `listed_distance_max`, and the same in both directions.
messages::result<listed_distances, data_error> read_distances(tsplib_text& text, std::size_t cities,
                                                              std::string_view format);

}  // namespace starling::optimizers
