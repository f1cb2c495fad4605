#pragma once

#include <span>
#include <vector>

#include "optimizers/journal.hpp"

namespace starling::optimizers {

/// How much an objective's outputs differ between calls at one point, as measured here.
struct measured_noise {
  struct output {
    double range = 0;  ///< At the last point where it was above 0.
    double size = 0;   ///< The output's magnitude there.
  };
  std::vector<output> outputs;  ///< Empty until any has differed.
  bool repeats_exactly = false;
};

/// Compares what another party claims for a point with one's own calls at that point.
///
/// Cost: one call where the claim is within rounding or the known noise; at most `calls_max`.
class claim_check {
 public:
  static constexpr unsigned calls_max = 8;

  explicit claim_check(std::span<const messages::real> claimed)
      : claimed_(claimed.begin(), claimed.end()) {}

  /// Takes the outputs of one more call, which are empty if it has failed.
  claim_verdict add(std::span<const messages::real> measured, measured_noise& noise);

 private:
  void update(measured_noise& noise) const;
  /// `noise_shrinks`: with the value, since it was measured.
  [[nodiscard]] bool agrees(const measured_noise& noise, bool noise_shrinks) const;

  std::vector<messages::real> claimed_;
  std::vector<double> least_, most_;
  unsigned calls_ = 0;
  unsigned values_ = 0;
};

}  // namespace starling::optimizers
