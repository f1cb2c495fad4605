#pragma once

#include <cstddef>

namespace starling::aggregation {

/// What the checks of a swarm need to know about a rule, beyond its precondition.
struct rule_traits {
  /// The fewest updates among which it can tell one from the others. Two updates are equally far
  /// from each other, so a rule that looks for outliers needs three.
  std::size_t updates_to_compare = 1;
  bool needs_byzantine = false;      ///< With f = 0 it excludes nobody.
  bool compares_directions = false;  ///< It must not see running statistics, which are not trained.
  bool unbounded = false;            ///< One update can move its result without limit, for any f.
};

}  // namespace starling::aggregation
