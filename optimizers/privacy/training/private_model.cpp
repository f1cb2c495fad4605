#include "optimizers/privacy/training/private_model.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/machine/workspace.hpp"
#include "optimizers/core/models/clipped_sum.hpp"
#include "optimizers/privacy/training/poisson_sampling.hpp"

namespace starling::optimizers {

namespace {

/// Rows are copied and clipped in groups that stay in the cache.
constexpr std::size_t private_rows_at_once = 384;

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

private_model::private_model(std::shared_ptr<const model> plain, shard rows, options o)
    : plain_(std::move(plain)), rows_(std::move(rows)), key_(o.privacy.key), o_(std::move(o)) {
  const auto grid = private_noise_grid(o_.privacy, plain_->dimension());
  if (!grid) throw std::invalid_argument(grid.error());
  grid_ = *grid;
  o_.privacy.key = {};
}

double private_model::gradient(std::span<const float> parameters, const batch& /*examples*/,
                               std::span<float> gradient) const {
  std::ranges::fill(gradient, 0.0F);
  if (!pay_for_step()) return 0;
  const std::uint64_t step = step_++;
  thread_local std::vector<std::uint32_t> positions;
  thread_local std::vector<std::uint64_t> seeds;
  auto sampling = stream_of_step(key_, step, stream_use::sampling);
  sample_poisson(sampling, rows_.size(), o_.privacy.sample_rate, positions);
  seeds.resize(positions.size());
  stream_of_step(key_, step, stream_use::dropout).fill(std::as_writable_bytes(std::span(seeds)));
  add_micro_batches(parameters, {positions, seeds}, gradient);
  auto noise = stream_of_step(key_, step, stream_use::noise);
  add_step_noise(noise, gradient);
  return 0;
}

bool private_model::pay_for_step() const {
  if (exhausted_) return false;
  if (steps_paid_ == 0) {
    exhausted_ = o_.privacy.charge && !o_.privacy.charge(o_.steps_per_charge);
    if (exhausted_) return false;
    steps_paid_ = o_.steps_per_charge;
  }
  --steps_paid_;
  return true;
}

private_model::sampled_rows private_model::sampled_rows::part(std::size_t i,
                                                              std::size_t parts) const {
  const std::size_t first = i * positions.size() / parts;
  const std::size_t count = (i + 1) * positions.size() / parts - first;
  return {positions.subspan(first, count), seeds.subspan(first, count)};
}

void private_model::add_micro_batches(std::span<const float> parameters, const sampled_rows& sample,
                                      std::span<float> sum) const {
  const std::size_t parts = std::min(o_.micro_batches, sample.positions.size());
  if (parts <= 1) return add_rows(parameters, sample, sum);
  const std::size_t d = sum.size();
  const float_workspace<private_model> memory((o_.threads ? parts : 1) * d);
  const auto sum_of = [this, d, all = memory.values()](std::size_t i) {
    return all.subspan(o_.threads ? i * d : 0, d);
  };
  const auto work = [&](std::size_t i) {
    std::ranges::fill(sum_of(i), 0.0F);
    add_rows(parameters, sample.part(i, parts), sum_of(i));
  };
  if (o_.threads) o_.threads(parts, work);
  for (std::size_t i = 0; i < parts; ++i) {
    if (!o_.threads) work(i);
    const auto part = sum_of(i);
    for (std::size_t k = 0; k < d; ++k) sum[k] += part[k];
  }
}

void private_model::add_rows(std::span<const float> parameters, const sampled_rows& sample,
                             std::span<float> sum) const {
  thread_local std::vector<float> inputs;
  thread_local std::vector<float> targets;
  const double norm = grid_.clip * (1 - float_rounding_margin(o_.privacy.expected_batch()));
  const std::size_t groups =
      (sample.positions.size() + private_rows_at_once - 1) / private_rows_at_once;
  for (std::size_t i = 0; i < groups; ++i) {
    const sampled_rows group = sample.part(i, groups);
    gather(rows_, group.positions, inputs, targets);
    add_clipped_sum(*plain_, parameters, {inputs, targets}, {norm, group.seeds}, sum);
  }
}

void private_model::add_step_noise(messages::key_stream& stream, std::span<float> sum) const {
  const double scale = 1 / o_.privacy.expected_batch();
  if (o_.privacy.variance_share >= 1) return add_noise(grid_, stream, sum, scale);
  integers_.resize(sum.size());
  // A signed integer may be accessed as its unsigned type.
  add_noise_to_words(grid_, stream, sum,
                     {reinterpret_cast<std::uint32_t*>(integers_.data()), integers_.size()});
  const double unit = grid_.spacing * scale;
  for (std::size_t i = 0; i < sum.size(); ++i) sum[i] = static_cast<float>(integers_[i] * unit);
}

std::vector<std::int32_t> private_model::take_integers() {
  return std::exchange(integers_, {});
}

void private_model::exchange(state& s) {
  constexpr std::uint64_t step_max = std::uint64_t{1} << 60U;  // nonces must not wrap
  std::uint64_t stored = step_;
  s.exchange(stored);
  if (stored > step_max) return s.refuse();
  step_ = std::max(step_, stored);
}

}  // namespace starling::optimizers
