#pragma once

#include <cstddef>

namespace starling::aggregation {

/// The models that a rule keeps from one round to the next.
enum class kept_models : unsigned char { none, one, one_per_sender };

/// What a rule does with change marks; see messages/types/change_mark.hpp.
enum class mark_use : unsigned char {
  ignored,
  averaged,  ///< It takes the mean of the marked values.
  ranked,    ///< It ranks the marked values, if `gathering::ranks_marked_changes`.
};

/// What the checks of a swarm need to know about a rule, beyond its precondition.
struct rule_traits {
  /// The fewest updates among which it can tell one from the others. Two updates are equally far
  /// from each other, so a rule that looks for outliers needs three.
  std::size_t updates_to_compare = 1;
  bool needs_byzantine = false;      ///< With f = 0 it excludes nobody.
  bool compares_directions = false;  ///< It must not see running statistics, which are not trained.
  bool unbounded = false;            ///< One update can move its result without limit, for any f.

  // The rest is read of the built-in rules alone, through `traits_of`.

  bool uses_byzantine = true;       ///< It has a use for f itself; else only its pre-steps may.
  bool is_plain_mean = false;       ///< Its result is the weighted mean of all updates.
  bool centres_on_trusted = false;  ///< It keeps the updates that are nearest to the trusted one.
  kept_models keeps = kept_models::none;
  mark_use marks = mark_use::ignored;
  /// A device needs doubles for it. Change marks, pre-steps and detectors always need them.
  bool needs_doubles = true;
};

}  // namespace starling::aggregation
