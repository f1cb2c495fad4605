#pragma once

#include <optional>
#include <vector>

namespace starling::optimizers {

struct scored_example {
  float score = 0;  ///< The probability that the model gives the positive class.
  bool positive = false;
};

/// How well scores put positive examples before the others.
struct ranking {
  struct point {
    float threshold = 0;  ///< Examples with at least this score are predicted positive.
    double precision = 0;
    double recall = 0;
  };
  double auc = 0;                ///< Area under the ROC curve; a tie counts half.
  double average_precision = 0;  ///< Σ precision × gain in recall, without interpolation.
  std::vector<point> curve;      ///< One point for each score at which recall rises.
};

/// Nothing where all examples or none are positive, or a score is NaN.
///
/// Cost: O(n log n).
std::optional<ranking> rank_examples(std::vector<scored_example> examples);

}  // namespace starling::optimizers
