#pragma once

#include <map>
#include <string>
#include <vector>

#include "optimizers/programs/analysis/disclosure.hpp"

namespace starling::programs {

/// One part of a compiled file, checked without regard to the passport.
///
/// `nodes` is inlined and in topological order. Besides operators with a signature it has
/// `Loop(bound, true, carried…)` with the graph `body` (index, condition, carried…) ->
/// (condition, carried…), and `If(condition)` with the graphs `then_branch` and `else_branch`.
/// Subgraphs use outer values by name. No input is left out.
struct derived_part {
  std::string place{};
  std::vector<node> nodes{};
  type_table types{};
  std::map<std::string, grade> grades{};
  std::map<std::string, role> slots{};  ///< That it calls or combines with.
  disclosure leaves{};
};

/// Derives the parts that one peer runs, in the order of `places`. Its time and memory are bounded
/// for any file. Throws: program_error.
std::vector<derived_part> derive_parts(const program_file& file,
                                       const std::vector<std::string>& places);

/// Upper bounds for one run of a part, without what components hold and do.
struct part_cost {
  double bytes = 0;       ///< If all values were held whole at once.
  double operations = 0;  ///< Arithmetic operations, roughly.
};
part_cost cost_of(const derived_part& part, axis_sizes axes);

}  // namespace starling::programs
