#pragma once

#include <cstddef>
#include <optional>
#include <string>

namespace starling::aggregation {

/// The most members that one secure sum can have.
inline constexpr std::size_t bucket_size_max = 256;

/// The numbers that decide what a secure sum survives and whom it resists.
struct bucket_terms {
  std::size_t size = 4;           ///< s: the members.
  std::size_t threshold = 3;      ///< t: the members that must stay until the end.
  std::size_t colluders_max = 1;  ///< c: the members that may work with a dishonest combiner.

  bool operator==(const bucket_terms&) const = default;
};

/// Whether t <= s <= `bucket_size_max`, 2t > s + c and t - c >= 2.
///
/// With 2t > s + c, any two sets of t members have an honest member in common. With t - c >= 2,
/// every sum holds the inputs of at least two honest members.
[[nodiscard]] bool is_secure(const bucket_terms& terms);

/// The smallest secure threshold, which survives the most dropouts; none if s < c + 2 or s is above
/// `bucket_size_max`. Every threshold from it to s is secure.
[[nodiscard]] std::optional<std::size_t> threshold_min(std::size_t size, std::size_t colluders_max);

/// Why the terms are not secure, and which numbers would be; none if they are secure.
[[nodiscard]] std::optional<std::string> terms_problem(const bucket_terms& terms);

}  // namespace starling::aggregation
