#include "optimizers/privacy/training/private_steps.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "messages/assertion.hpp"
#include "optimizers/privacy/training/poisson_sampling.hpp"

namespace starling::optimizers {

namespace {

/// Returns the fraction by which examples are clipped below the norm, to absorb the rounding of
/// float32 sums. A sum is at most `batch` norms long, and is rounded once for each group of rows.
/// This is an estimate for independent rounding errors, not a bound for the worst case.
double float_rounding_margin(double batch) {
  const double groups = batch / static_cast<double>(private_rows_at_once);
  return std::max(0x1p-10, 0x1p-24 * batch * (2 + std::sqrt(groups)));
}

/// Each use has its own stream in each step, so the noise does not depend on the number of rows.
enum class stream_use : std::uint8_t { sampling, dropout, noise };

messages::key_stream stream_of_step(const messages::stream_key& key, std::uint64_t step,
                                    stream_use use) {
  return messages::key_stream(key, 4 * step + static_cast<std::uint64_t>(use));
}

}  // namespace

messages::result<noise_grid, std::string> private_noise_grid(const private_options& privacy,
                                                             std::size_t dimension) {
  const noise_options wanted{privacy.noise_multiplier, privacy.clip, dimension};
  if (privacy.variance_share >= 1) return plan_local_noise(wanted);
  // Rounded down, which adds more noise; the tolerance only undoes the rounding of 1 / n.
  const double shares = std::floor((1 + 0x1p-50) / privacy.variance_share);
  return plan_shared_noise(wanted, static_cast<std::size_t>(shares));
}

private_steps::private_steps(private_options privacy, std::size_t per_round, std::size_t dimension)
    : key_(privacy.key),
      privacy_(std::move(privacy)),
      per_round_(per_round),
      dimension_(dimension) {
  const auto grid = private_noise_grid(privacy_, dimension);
  if (!grid) throw std::invalid_argument(grid.error());
  grid_ = *grid;
  privacy_.key = {};
}

bool private_steps::pay_for_step() {
  if (exhausted_) return false;
  if (steps_paid_ == 0) {
    exhausted_ = privacy_.charge && !privacy_.charge(per_round_);
    if (exhausted_) return false;
    steps_paid_ = per_round_;
  }
  --steps_paid_;
  return true;
}

bool private_steps::begin(std::size_t rows, std::vector<std::uint32_t>& positions) {
  begun_ = pay_for_step();
  if (!begun_) return false;
  auto sampling = stream_of_step(key_, step_++, stream_use::sampling);
  sample_poisson(sampling, rows, privacy_.sample_rate, positions);
  return true;
}

void private_steps::draw_seeds(std::span<std::uint64_t> seeds) const {
  stream_of_step(key_, step_ - 1, stream_use::dropout).fill(std::as_writable_bytes(seeds));
}

double private_steps::clip() const {
  return grid_.clip * (1 - float_rounding_margin(privacy_.expected_batch()));
}

void private_steps::finish(std::span<float> sum) {
  STARLING_ASSERT(begun_ && sum.size() <= dimension_, "this sum is not covered by a step");
  begun_ = false;
  auto stream = stream_of_step(key_, step_ - 1, stream_use::noise);
  const double scale = 1 / privacy_.expected_batch();
  if (privacy_.variance_share >= 1) return add_noise(grid_, stream, sum, scale);
  integers_.resize(sum.size());
  // A signed integer may be accessed as its unsigned type.
  add_noise_to_words(grid_, stream, sum,
                     {reinterpret_cast<std::uint32_t*>(integers_.data()), integers_.size()});
  const double unit = grid_.spacing * scale;
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i] = static_cast<float>(integers_[i] * unit);
}

void private_steps::exchange(state& s) {
  constexpr std::uint64_t step_max = std::uint64_t{1} << 60U;  // nonces must not wrap
  std::uint64_t stored = step_;
  s.exchange(stored);
  if (stored > step_max) return s.refuse();
  step_ = std::max(step_, stored);
}

}  // namespace starling::optimizers
