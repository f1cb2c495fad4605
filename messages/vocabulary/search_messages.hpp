#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"
#include "messages/vocabulary/fields.hpp"

// What the coordinator of a shared search and its particles send each other:
// docs/protocols/search.md.

namespace starling::messages {

inline constexpr std::size_t ordered_points_max = 4096;
inline constexpr std::size_t evaluation_error_max = 500;  ///< Bytes.

enum class evaluation_status : std::uint8_t { ok, failed, timed_out };
constexpr std::size_t enumerators(evaluation_status /*unused*/) {
  return 3;
}

/// What one call of an objective has given.
struct evaluation_result {
  evaluation_status status = evaluation_status::ok;
  std::vector<real> outputs{};  ///< The value and then each constraint; empty unless it is `ok`.
  std::string error{};
  real seconds{};

  static constexpr auto name = "evaluation_result";
  static constexpr auto fields(auto& self) {
    return std::tie(self.status, self.outputs, self.error, self.seconds);
  }
};

/// Points for a particle. It takes only the order that follows the one that it holds.
struct evaluation_order {
  round_number round;
  std::uint64_t start = 0;  ///< That of the particle's status.
  std::uint64_t sequence = 0;
  std::vector<std::uint64_t> numbers{};  ///< Of the points.
  tensor points{};                       ///< Shape: numbers × variables, float64.

  static constexpr auto name = "evaluation_order";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.start, self.sequence, self.numbers, self.points);
  }
};

/// All that a particle holds. It repeats this as its heartbeat.
struct particle_status {
  round_number round;          ///< The first that it does not know to have closed.
  std::uint64_t start = 0;     ///< Differs after each restart of the particle; never 0.
  std::uint64_t sequence = 0;  ///< Of its last order; 0: it has had none.
  std::vector<std::uint64_t> numbers{};
  tensor points{};
  std::vector<evaluation_result> results{};  ///< Empty until all points have one.
  bool knows_end = false;

  static constexpr auto name = "particle_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.start, self.sequence, self.numbers, self.points, self.results,
                    self.knows_end);
  }
};

/// How far a search is, for the other hosts.
struct search_status {
  round_number round;  ///< The last that has closed.
  std::uint64_t evaluations = 0;
  std::uint64_t failed = 0;
  std::uint64_t checks = 0;
  tensor best_point{};  ///< Empty while there is none.
  std::vector<real> best_outputs{};
  bool is_last = false;

  static constexpr auto name = "search_status";
  static constexpr auto fields(auto& self) {
    return std::tie(self.round, self.evaluations, self.failed, self.checks, self.best_point,
                    self.best_outputs, self.is_last);
  }
};

}  // namespace starling::messages
