#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "optimizers/core/imbalance/forwarding_model.hpp"

namespace starling::optimizers {

/// A row whose gradient is `value` at one parameter and 0 at all others.
struct gradient_canary {
  std::size_t parameter = 0;
  float value = 0;
};

/// Trains a model on rows of which some are canaries. Rows have one more input, at the end: 0 for
/// a real row, and 1 + its index for a canary. Only `add_clipped` takes such rows.
class canary_model final : public forwarding_model {
 public:
  /// At most 2^24 canaries, so that a float holds every index.
  canary_model(std::shared_ptr<const model> plain, std::vector<gradient_canary> canaries);

  [[nodiscard]] std::size_t features() const override { return inner().features() + 1; }
  [[nodiscard]] bool add_clipped(std::span<const float> parameters, const batch& examples,
                                 const clipping& how, std::span<float> sum) const override;

 private:
  std::vector<gradient_canary> canaries_;
};

/// Returns a copy of `rows`, followed by the canaries with these indices, for a `canary_model`.
[[nodiscard]] shard with_canaries(const shard& rows, std::span<const std::size_t> included);

}  // namespace starling::optimizers
