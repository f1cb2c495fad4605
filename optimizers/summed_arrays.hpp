#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace starling {

/// A figure that is added up over the nodes, such as a confusion matrix.
struct summed_array {
  std::vector<std::uint64_t> shape;
  std::vector<double> values;  ///< In row-major order.

  bool operator==(const summed_array&) const = default;
};
using summed_arrays = std::map<std::string, summed_array>;

inline constexpr std::size_t summed_arrays_max = 16;
inline constexpr std::size_t summed_values_max = 4096;  ///< In all arrays of one evaluation.

/// Why these are malformed or exceed a limit; empty if they are fine.
[[nodiscard]] std::string problem_of(const summed_arrays& all);

/// The sums of the arrays that all parts have in one shape. `left_out` gets the other names.
[[nodiscard]] summed_arrays sum_of(const std::vector<summed_arrays>& parts,
                                   std::vector<std::string>& left_out);

// For nlohmann::json, which this header does without.
template <class Json>
void to_json(Json& into, const summed_array& one) {
  into = Json{{"shape", one.shape}, {"values", one.values}};
}
template <class Json>
void from_json(const Json& from, summed_array& one) {
  from.at("shape").get_to(one.shape);
  from.at("values").get_to(one.values);
}

}  // namespace starling
