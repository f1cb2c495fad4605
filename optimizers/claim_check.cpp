#include "optimizers/claim_check.hpp"

#include <algorithm>
#include <cmath>

namespace starling::optimizers {

namespace {

/// How far the same formula may be off on another machine.
constexpr double claim_rounding = 1e-9;
/// A best value is the luckiest of many, and a few calls may show too little of the noise.
constexpr double tolerated_ranges = 6;

}  // namespace

claim_verdict claim_check::add(std::span<const messages::real> measured, measured_noise& noise) {
  ++calls_;
  if (measured.size() == claimed_.size()) {
    least_.resize(measured.size(), HUGE_VAL);
    most_.resize(measured.size(), -HUGE_VAL);
    for (std::size_t i = 0; i < measured.size(); ++i) {
      least_[i] = std::min(least_[i], measured[i].value());
      most_[i] = std::max(most_[i], measured[i].value());
    }
    ++values_;
    update(noise);
    if (agrees(noise, true)) return claim_verdict::confirmed;
  }
  // Noise may take few values, such as an accuracy does, so two equal ones show little at first.
  const bool is_exact =
      noise.outputs.empty() && values_ >= (noise.repeats_exactly ? 2 : calls_max - 2);
  noise.repeats_exactly = is_exact || (noise.repeats_exactly && noise.outputs.empty());
  if (is_exact) return claim_verdict::disproved;
  if (calls_ < calls_max) return claim_verdict::open;
  // Noise that comes only now and then may have stayed away from these calls.
  return values_ >= calls_max - 2 && !agrees(noise, false) ? claim_verdict::doubtful
                                                           : claim_verdict::unconfirmed;
}

void claim_check::update(measured_noise& noise) const {
  for (std::size_t i = 0; i < least_.size(); ++i) {
    if (least_[i] == most_[i]) continue;
    noise.outputs.resize(least_.size());
    if (std::isfinite(most_[i] - least_[i]))
      noise.outputs[i] = {most_[i] - least_[i], std::abs(least_[i])};
  }
}

bool claim_check::agrees(const measured_noise& noise, bool noise_shrinks) const {
  for (std::size_t i = 0; i < claimed_.size(); ++i) {
    const double claim = claimed_[i].value();
    if (claim >= least_[i] && claim <= most_[i]) continue;
    const double size = std::abs(least_[i]);
    double tolerance = claim_rounding * std::max(1.0, size);
    if (i < noise.outputs.size()) {
      const auto& [range, size_then] = noise.outputs[i];
      tolerance +=
          tolerated_ranges * range * (noise_shrinks && size < size_then ? size / size_then : 1);
    }
    if (!std::isfinite(size) || !(claim >= least_[i] - tolerance && claim <= most_[i] + tolerance))
      return false;
  }
  return true;
}

}  // namespace starling::optimizers
