#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "actors/privacy/clipped_sums.hpp"
#include "aggregation/rule.hpp"
#include "messages/security/stream/key_stream.hpp"

namespace starling::actors {

/// Member-level differential privacy: clips each update, adds noise to their equally weighted sum,
/// and divides by a fixed number. The clipping norm follows a quantile of the updates' norms, from
/// a noisy count that is part of the same Gaussian mechanism.
///
/// Sums are in integers. Each update is rounded towards zero, which never lengthens it.
/// Paper: Andrew et al., "Differentially Private Learning with Adaptive Clipping", NeurIPS 2021.
class member_noise final : public aggregation::rule {
 public:
  struct options {
    double noise_multiplier = 1;  ///< Of the sum and the count together.
    double clip = 1;              ///< In the first round.
    double quantile = 0.5;        ///< 0: the clipping norm is fixed.
    double members = 1;           ///< The public number of updates in a round.
    /// Charges one step and returns its secret key, given a number that names the round.
    /// None: the budget is spent, and the model stays as it is.
    std::function<std::optional<messages::stream_key>(std::uint64_t)> begin_step{};
    /// Not 0: each row is the mean of a bucket of clipped updates, and `quantile` must be 0.
    std::size_t bucket_size = 0;
  };

  explicit member_noise(options how);

  [[nodiscard]] std::string_view name() const override { return "private mean"; }
  [[nodiscard]] std::size_t contributions_min(std::size_t /*byzantine*/) const override {
    return 1;
  }
  [[nodiscard]] bool carries_state() const override { return true; }
  [[nodiscard]] std::optional<std::vector<std::byte>> memory() const override;
  [[nodiscard]] bool recall(std::span<const std::byte> memory) override;
  /// Errors: dimensions_differ without an origin, of which updates would be changes.
  messages::result<messages::combination, aggregation::rule_error> decide(
      aggregation::gathering& heard) override;

  [[nodiscard]] double clip() const { return clip_; }
  /// The standard deviation of the noise on the sum, in units of the clipping norm.
  [[nodiscard]] double sum_multiplier() const;
  /// The standard deviation of the noise on the count, to which each member adds ±1/2.
  [[nodiscard]] double count_deviation() const;
  /// How members must clip, with `bucket_size`.
  [[nodiscard]] clipped_sums sums() const;

 private:
  void adapt_clip(std::size_t within, std::size_t beyond, messages::key_stream& stream);

  options options_;
  double clip_;
};

}  // namespace starling::actors
