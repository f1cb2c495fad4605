#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/privacy/noise/gaussian_mechanism.hpp"
#include "optimizers/private_options.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// The largest expected batch. At this size the margin for rounding takes 41 % of the clipping
/// norm.
inline constexpr double private_batch_max = 250'000;

/// Rows are copied and clipped in groups that stay in the cache.
inline constexpr std::size_t private_rows_at_once = 384;

/// Returns the grid of the noise for a model of `dimension` parameters, or why there is none.
[[nodiscard]] messages::result<noise_grid, std::string> private_noise_grid(
    const private_options& privacy, std::size_t dimension);

/// All of DP-SGD but the gradients: it charges the ledger, samples the rows and adds the noise.
/// Between `begin` and `finish`, the caller sums the sampled rows' gradients, clipped to `clip`.
///
/// Thread safety: none; one node calls it.
class private_steps {
 public:
  /// Steps are paid for in advance, `per_round` at a time. Sums have at most `dimension` numbers.
  /// Errors: throws std::invalid_argument where the noise has no grid.
  private_steps(private_options privacy, std::size_t per_round, std::size_t dimension);

  /// Draws the positions of a batch among `rows`. False: the budget covers no further step.
  [[nodiscard]] bool begin(std::size_t rows, std::vector<std::uint32_t>& positions);
  /// Secret seeds for this step's dropout.
  void draw_seeds(std::span<std::uint64_t> seeds) const;
  /// Adds the noise, and divides by the expected batch size. Once for each `begin`.
  void finish(std::span<float> sum);

  /// The clipping norm, less the margins for rounding.
  [[nodiscard]] double clip() const;
  [[nodiscard]] const private_options& options() const { return privacy_; }  ///< Without the key.
  [[nodiscard]] std::size_t per_round() const { return per_round_; }
  [[nodiscard]] std::size_t dimension() const { return dimension_; }
  /// Whether a charge has been denied.
  [[nodiscard]] bool exhausted() const { return exhausted_; }
  [[nodiscard]] std::uint64_t taken() const { return step_; }
  /// With shared noise: moves out the integers of the last gradient.
  [[nodiscard]] std::vector<std::int32_t> take_integers() { return std::exchange(integers_, {}); }
  /// Stores or restores the step counter, which never decreases, so no noise is used twice.
  void exchange(state& s);

 private:
  [[nodiscard]] bool pay_for_step();

  messages::stream_key key_;
  private_options privacy_;
  std::size_t per_round_;
  std::size_t dimension_;
  noise_grid grid_;
  std::uint64_t step_ = 0;  ///< Selects the key streams of the next step.
  std::size_t steps_paid_ = 0;
  bool begun_ = false;
  bool exhausted_ = false;
  std::vector<std::int32_t> integers_;
};

}  // namespace starling::optimizers
