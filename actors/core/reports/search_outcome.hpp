#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "optimizers/journal.hpp"
#include "optimizers/variables.hpp"

namespace starling {

/// The calls of a shared search's objective, also those before a resume.
struct search_counts {
  std::uint64_t evaluations = 0;  ///< All of them.
  std::uint64_t failed = 0;       ///< With those that have reached the time limit.
  std::uint64_t checks = 0;       ///< Repetitions of what other hosts have claimed.
  std::uint64_t budget = 0;       ///< 0: there is none.
};

/// What a shared search has found.
struct search_outcome {
  struct coordinate {
    std::string name;
    optimizers::variable_value value;
    std::string range;  ///< In words.
  };
  struct constraint {
    std::string name;
    double value = 0;
  };
  struct improvement {
    std::uint64_t evaluation = 0;
    double value = 0;
  };

  search_counts counts{};
  /// The best feasible point, or else the one that is nearest to feasible; empty: there is none.
  std::vector<coordinate> point{};
  std::vector<constraint> constraints{};  ///< At that point.
  bool is_feasible = false;
  // The rest is empty on other hosts than the coordinator's.
  std::uint64_t best_evaluation = 0;        ///< From 1.
  std::vector<improvement> improvements{};  ///< Of the best feasible value.
  // And these also in a result that was read from run.json.
  optimizers::journal journal{};
  std::vector<objective::variable> variables{};
  std::vector<std::string> constraint_names{};

  /// Throws: std::invalid_argument if the point has no such variable.
  [[nodiscard]] const optimizers::variable_value& operator[](std::string_view name) const {
    for (const auto& one : point) {
      if (one.name == name) return one.value;
    }
    throw std::invalid_argument("the best point has no variable '" + std::string(name) + "'");
  }
};

}  // namespace starling
