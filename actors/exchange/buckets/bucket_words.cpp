#include "actors/exchange/buckets/bucket_words.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "aggregation/secure/bucket_terms.hpp"
#include "aggregation/secure/fixed_point_scale.hpp"
#include "messages/types/random.hpp"
#include "optimizers/core/gradient/integer_update.hpp"

namespace starling::actors {

namespace {

/// All buckets use the scale of the largest.
aggregation::fixed_point_scale bucket_scale(const swarm_options& options) {
  const auto range = options.secure_aggregation.range.value_or(bucket_range_default);
  return aggregation::fixed_point_scale::for_sum(bucket_terms_of(options).size, range).value();
}

std::vector<std::int32_t> random_words(std::size_t count, std::uint64_t seed) {
  messages::random_source random(seed);
  std::vector<std::int32_t> words(count);
  for (auto& word : words) word = static_cast<std::int32_t>(random() >> 32U);
  return words;
}

std::vector<std::int32_t> unclipped_words(const local_update& update, double unit) {
  constexpr double word_max = std::numeric_limits<std::int32_t>::max();
  const auto from = update.base.values();
  const auto to = update.parameters.values();
  std::vector<std::int32_t> words(from.size());
  for (std::size_t i = 0; i < words.size(); ++i) {
    const double steps = (static_cast<double>(to[i]) - static_cast<double>(from[i])) / unit;
    if (std::isnan(steps)) continue;
    words[i] = static_cast<std::int32_t>(std::lround(std::clamp(steps, -word_max, word_max)));
  }
  return words;
}

/// Whether rounding has changed an update by a tenth of its length, judged by a sample.
bool is_coarse(std::span<const float> change, std::span<const std::int32_t> words, double factor) {
  constexpr std::size_t sampled_max = 4096;
  double length = 0;
  double error = 0;
  for (std::size_t i = 0; i < change.size(); i += 1 + change.size() / sampled_max) {
    const double exact = static_cast<double>(change[i]) * factor;
    length += exact * exact;
    error += (exact - words[i]) * (exact - words[i]);
  }
  return 100 * error > length;
}

std::span<const std::size_t> wide_positions(const plan& run) {
  return run.wide_statistics ? run.running_statistics : std::span<const std::size_t>();
}

/// The change that 1 in a statistic's second word stands for.
double wide_unit(const swarm_options& options) {
  return options.secure_aggregation.range.value_or(bucket_range_default);
}

std::vector<std::int32_t> clipped_words(const plan& run, const local_update& update) {
  const auto from = update.base.values();
  const auto to = update.parameters.values();
  std::vector<float> change(from.size());
  for (std::size_t i = 0; i < change.size(); ++i) change[i] = to[i] - from[i];
  std::vector<std::int32_t> words(change.size());
  const double unit = wide_unit(run.options);
  const double most = aggregation::summand_max(bucket_terms_of(run.options).size);
  for (const auto i : wide_positions(run)) {
    const double steps = std::clamp(std::trunc(change.at(i) / unit), -most, most);
    words.push_back(static_cast<std::int32_t>(steps));
    change[i] = static_cast<float>(change[i] - steps * unit);
  }
  const auto clipped =
      bucket_scale(run.options).quantise(change, std::span(words).first(change.size()));
  ++run.counters->bucket_updates;
  if (clipped == 0 && is_coarse(change, words, bucket_scale(run.options).factor()))
    ++run.counters->bucket_updates_coarse;
  run.counters->bucket_values_clipped.fetch_add(clipped, std::memory_order_relaxed);
  return words;
}

}  // namespace

double word_unit(const plan& run, messages::round_number round) {
  if (run.shared_noise_unit) return run.shared_noise_unit(round);
  return 1 / bucket_scale(run.options).factor();
}

std::size_t word_count(const plan& run, const messages::tensor& base) {
  return base.size() + wide_positions(run).size();
}

std::vector<std::int32_t> update_words(const plan& run, messages::node_id node,
                                       const local_update& update) {
  const auto& options = run.options;
  const bool fits = update.parameters.size() == update.base.size() &&
                    update.parameters.precision() == messages::precision::float32 &&
                    update.base.precision() == messages::precision::float32;
  if (!fits) return {};
  const bool attacks = run.lies(node) && update.round >= options.adversaries.from_round;
  if (attacks && options.adversaries.in_bucket == bucket_attack::random_words) {
    return random_words(word_count(run, update.base),
                        messages::substream(options.seed, "words", node.value, update.round.value));
  }
  if (attacks) {
    auto words = unclipped_words(update, word_unit(run, update.round));
    words.resize(word_count(run, update.base));
    return words;
  }
  if (!update.parameters.all_finite()) {
    ++run.counters->bucket_updates_non_finite;
    return {};
  }
  if (!run.shared_noise_unit) return clipped_words(run, update);
  if (!update.exact || update.exact->unit != word_unit(run, update.round) ||
      update.exact->values.size() != update.base.size()) {
    throw std::logic_error("an update with shared noise lacks its exact integers");
  }
  return update.exact->values;
}

messages::tensor mean_model(const messages::tensor& base, std::span<const std::int32_t> sum,
                            std::size_t count, double unit) {
  const double step = unit / static_cast<double>(count);
  const auto from = base.values();
  auto model = messages::tensor::uninitialised(from.size());
  const auto to = model.mutate();
  for (std::size_t i = 0; i < to.size(); ++i) {
    to[i] = static_cast<float>(static_cast<double>(from[i]) + step * sum[i]);
  }
  return model;
}

messages::tensor mean_model(const plan& run, const messages::tensor& base,
                            std::span<const std::int32_t> sum, std::size_t count,
                            messages::round_number round) {
  auto model = mean_model(base, sum, count, word_unit(run, round));
  const double step = wide_unit(run.options) / static_cast<double>(count);
  const auto to = model.mutate();
  auto second_word = sum.begin() + static_cast<std::ptrdiff_t>(base.size());
  for (const auto i : wide_positions(run))
    to[i] = static_cast<float>(to[i] + step * *second_word++);
  return model;
}

}  // namespace starling::actors
