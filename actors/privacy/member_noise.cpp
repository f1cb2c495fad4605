#include "actors/privacy/member_noise.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <utility>

#include "optimizers/privacy/noise/discrete_gaussian.hpp"

namespace starling::actors {

namespace {

constexpr auto member_noise_width = optimizers::noise_width::wide;
constexpr double member_noise_units = optimizers::nominal_deviation(member_noise_width);
/// The paper's rate of the geometric update.
constexpr double clip_learning_rate = 0.2;
constexpr double adaptive_clip_min = 1e-12;
constexpr double adaptive_clip_max = 1e12;

/// Adds `change(i)`, clipped and in units of `spacing`, to `sum`.
/// Returns whether it was within the clipping norm.
bool add_clipped_change(const auto& change, double clip, double spacing,
                        std::vector<std::int64_t>& sum) {
  double squares = 0;
  for (std::size_t i = 0; i < sum.size(); ++i) squares += change(i) * change(i);
  const double norm = std::sqrt(squares);
  if (!std::isfinite(norm)) return false;
  constexpr double rounding_margin = 1 - 1e-6;  // for the sum of up to 2^32 squares
  const double factor = rounding_margin * clip / std::max(norm, clip) / spacing;
  for (std::size_t i = 0; i < sum.size(); ++i) {
    sum[i] += static_cast<std::int64_t>(change(i) * factor);
  }
  return norm <= clip;
}

}  // namespace

member_noise::member_noise(options how) : options_(std::move(how)), clip_(options_.clip) {}

double member_noise::count_deviation() const {
  // The paper's choice, but in a small swarm no less than raises the sum's noise by 3.3 %.
  return std::max(options_.members / 20, 2 * options_.noise_multiplier);
}

clipped_sums member_noise::sums() const {
  return {clip_, options_.bucket_size, sum_multiplier() * clip_ / member_noise_units};
}

double member_noise::sum_multiplier() const {
  if (options_.quantile == 0) return options_.noise_multiplier;
  return 1 /
         std::sqrt(std::pow(options_.noise_multiplier, -2) - std::pow(2 * count_deviation(), -2));
}

messages::result<messages::combination, aggregation::rule_error> member_noise::decide(
    aggregation::gathering& heard) {
  const auto origin = heard.origin().values();
  if (origin.size() != heard.dimension()) {
    return messages::failure{aggregation::rule_error::dimensions_differ};
  }
  const auto key = options_.begin_step(heard.seed());
  if (!key) return heard.combined(heard.origin());
  const double spacing = sums().spacing;
  std::vector<std::int64_t> sum(origin.size());
  std::size_t within = 0;
  for (std::size_t i = 0; i < heard.size(); ++i) {
    const auto update = heard.row(i);
    const bool is_sum = options_.bucket_size > 0;
    const auto count = is_sum ? heard.contribution(heard.owners(i).front()).samples.value : 1;
    const auto change = [&, values = update.values(), buckets = sums()](std::size_t k) {
      const double mean = static_cast<double>(values[k]) - static_cast<double>(origin[k]);
      return is_sum ? buckets.sum_from(mean, count) : mean;
    };
    if (add_clipped_change(change, clip_ * static_cast<double>(count), spacing, sum)) ++within;
  }
  messages::key_stream stream(*key);
  std::vector<std::int32_t> noise(sum.size());
  optimizers::sample_discrete_gaussian(stream, noise, member_noise_width);
  auto model = messages::tensor::uninitialised(sum.size());
  const auto values = model.mutate();
  for (std::size_t i = 0; i < sum.size(); ++i) {
    const double change = static_cast<double>(sum[i] + noise[i]) * spacing / options_.members;
    values[i] = static_cast<float>(static_cast<double>(origin[i]) + change);
  }
  if (options_.quantile > 0) adapt_clip(within, heard.size() - within, stream);
  heard.weigh(std::vector<double>(heard.size(), 1));
  return heard.combined(std::move(model));
}

void member_noise::adapt_clip(std::size_t within, std::size_t beyond,
                              messages::key_stream& stream) {
  const double spacing = count_deviation() / member_noise_units;
  const auto half = static_cast<std::int64_t>(0.5 / spacing);
  std::array<std::int32_t, 1> noise{};
  optimizers::sample_discrete_gaussian(stream, noise, member_noise_width);
  const auto surplus = static_cast<std::int64_t>(within) - static_cast<std::int64_t>(beyond);
  const double centred = static_cast<double>(surplus * half + noise[0]) * spacing;
  const double fraction = std::clamp(0.5 + centred / options_.members, 0.0, 1.0);
  clip_ = std::clamp(clip_ * std::exp(-clip_learning_rate * (fraction - options_.quantile)),
                     adaptive_clip_min, adaptive_clip_max);
}

std::optional<std::vector<std::byte>> member_noise::memory() const {
  const auto bytes = std::as_bytes(std::span(&clip_, 1));
  return std::vector<std::byte>(bytes.begin(), bytes.end());
}

bool member_noise::recall(std::span<const std::byte> memory) {
  double clip = 0;
  if (memory.size() != sizeof clip) return false;
  std::memcpy(&clip, memory.data(), sizeof clip);
  if (!(clip >= adaptive_clip_min && clip <= adaptive_clip_max)) return false;
  clip_ = clip;
  return true;
}

}  // namespace starling::actors
