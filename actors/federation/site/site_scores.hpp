#pragma once

#include "actors/federation/format/score_counts.hpp"
#include "messages/security/stream/key_stream.hpp"
#include "optimizers/inference/model/trained_model.hpp"

namespace starling::actors::federation {

/// A model's answers on a site's rows. None of it has passed the gate.
struct site_scores {
  score_counts whole;             ///< Without `class_rows`, `outcomes`, `risks` and `calibration`.
  std::vector<double> confusion;  ///< Shape: classes × classes, by truth and by answer.
  /// Shape: ranked classes × bins × (other rows, its rows, and the sums of the risks of both).
  std::vector<double> bins;
  std::size_t split = 0;  ///< Of two classes: from this bin on, the answer is the second.
  double epsilon = 0;     ///< With noise: what the data set has spent.

  NLOHMANN_DEFINE_TYPE_INTRUSIVE_WITH_DEFAULT(site_scores, whole, confusion, bins, split, epsilon)

  /// Skips rows without a truth. `is_bounded`: clips errors, as `add_noise` requires.
  static site_scores of(const optimizers::trained_model& model, const optimizers::dataset& rows,
                        bool is_bounded);
  /// From `held_out` in a training's run.json, which has no risks.
  static site_scores of_held_out(const json& figures);

  /// One step of the Gaussian mechanism with this noise multiplier, for an added or removed row.
  /// Everything exact is dropped.
  void add_noise(double multiplier, messages::key_stream& secret);
};

}  // namespace starling::actors::federation
