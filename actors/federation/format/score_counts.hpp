#pragma once

#include <array>
#include <optional>

#include "actors/federation/format/run_plan.hpp"

namespace starling::actors::federation {

// How well a model predicts, as counts that add up over sites. See docs/reference/evaluation.md.

inline constexpr std::size_t scored_classes_max = 16;
inline constexpr std::size_t risk_bins = 128;
inline constexpr std::size_t bins_in_band = 8;  ///< Noisy counts are by band.
inline constexpr std::size_t calibration_groups = 10;
inline constexpr double masked_unit = 1 << 20;  ///< The word that stands for 1.

/// The lower edge of a bin, or 1 for `risk_bins`. Bins are narrower near 0 and 1.
[[nodiscard]] double risk_edge(std::size_t bin);
/// How many classes have their risks counted. Of two, only the second has.
[[nodiscard]] inline std::size_t ranked_classes(std::size_t classes) {
  return classes == 2 ? 1 : classes;
}

/// A part that is empty has been withheld.
struct score_counts {
  names classes;      ///< Empty: the model predicts a number, or too many classes.
  int positive = -1;  ///< The class of the model's decision threshold.
  double unit =
      0;  ///< Of the squared errors, in that of the target; 0: the model predicts classes.
  double noise = 0;                ///< The standard deviation of each count.
  std::vector<double> totals;      ///< Rows, and the right answers or the squared errors.
  std::vector<double> class_rows;  ///< Shape: classes.
  std::vector<double>
      outcomes;  ///< Shape: classes × (true positives, false positives, false negatives).
  std::vector<double> risks;  ///< Shape: ranked classes × bins × (other rows, its rows).
  std::vector<double>
      calibration;          ///< Shape: ranked classes × groups × (rows, events, sum of risks).
  std::vector<double> auc;  ///< Of one site, exactly. Shape: classes; negative: it has none.
  /// Instead of all parts: for each, whether it is there and its numbers, plus the site's masks.
  std::vector<std::uint64_t> masked;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(score_counts, classes, positive, unit, noise, totals,
                                              class_rows, outcomes, risks, calibration, auc, masked)

  using part = std::vector<double> score_counts::*;
  /// Those that add up, each with its size.
  [[nodiscard]] std::array<std::pair<part, std::size_t>, 5> parts() const;
  [[nodiscard]] bool empty() const { return totals.empty() && masked.empty(); }
  void require_valid() const;
};

/// Adds each part over the sites that have it. Masked counts must be those of all sites, and give
/// only the parts that all have.
score_counts pooled_counts(const std::vector<score_counts>& sites);

struct calibration_row {
  double risk_from = 0;
  double risk_to = 0;
  double rows = 0;
  double predicted = 0;
  double observed = 0;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(calibration_row, risk_from, risk_to, rows, predicted, observed)
};

/// One class against all others.
struct class_scores {
  std::string name;
  std::map<std::string, double> figures;  ///< Of auc, precision, recall and calibration_error.
  std::vector<calibration_row> calibration;

  NLOHMANN_DEFINE_TYPE_INTRUSIVE(class_scores, name, figures, calibration)
};

std::vector<class_scores> scores_by_class(const score_counts& counts);

}  // namespace starling::actors::federation
