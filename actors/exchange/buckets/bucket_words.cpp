#include "actors/exchange/buckets/bucket_words.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/core/plan/bucket_layout.hpp"
#include "actors/exchange/buckets/weighted_words.hpp"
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

weighted_words::encoded clipped_words(const plan& run, const local_update& update) {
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
  const bool coarse = is_coarse(change, words, bucket_scale(run.options).factor());
  return {std::move(words), clipped, coarse};
}

weighted_words weighted_words_of(const plan& run) {
  return {bucket_terms_of(run.options).size, 1 / bucket_scale(run.options).factor()};
}

weighted_words::encoded words_with_weight(const plan& run, const local_update& update) {
  return weighted_words_of(run).encode(update.base.values(), update.parameters.values(),
                                       rounded_weight(update.samples.value));
}

/// A clipped update would bend the model of hosts that go on when this one fails.
std::vector<std::int32_t> unless_clipped(const plan& run, weighted_words::encoded update) {
  ++run.counters->bucket_updates;
  if (update.clipped == 0 && update.is_coarse) ++run.counters->bucket_updates_coarse;
  run.counters->bucket_values_clipped.fetch_add(update.clipped, std::memory_order_relaxed);
  if (update.clipped > 0 && !clips_updates(run)) std::ranges::fill(update.words, 0);
  return std::move(update.words);
}

bool has_weights(const messages::tensor& base, std::span<const std::int32_t> sum) {
  return sum.size() == weighted_word_count(base.size());
}

}  // namespace

double word_unit(const plan& run, messages::round_number round) {
  if (run.shared_noise_unit) return run.shared_noise_unit(round);
  return 1 / bucket_scale(run.options).factor();
}

bool sums_carry_weights(const plan& run, messages::round_number round) {
  return run.weighted_sums && !(run.presence && run.presence->has_unweighted_sums) &&
         run.live.rules->at(round)->is_mean_by_examples;
}

bool clips_updates(const plan& run) {
  return (run.presence && run.presence->has_unweighted_sums) ||
         (run.resumed && !run.resumed->notes.contains(unclipped_sums_note));
}

std::size_t word_count(const plan& run, const messages::tensor& base,
                       messages::round_number round) {
  if (sums_carry_weights(run, round)) return weighted_word_count(base.size());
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
    return random_words(word_count(run, update.base, update.round),
                        messages::substream(options.seed, "words", node.value, update.round.value));
  }
  const bool is_weighted = sums_carry_weights(run, update.round);
  if (attacks && is_weighted) return words_with_weight(run, update).words;
  if (attacks) {
    auto words = unclipped_words(update, word_unit(run, update.round));
    words.resize(word_count(run, update.base, update.round));
    return words;
  }
  if (!update.parameters.all_finite()) {
    ++run.counters->bucket_updates_non_finite;
    return {};
  }
  if (is_weighted) return unless_clipped(run, words_with_weight(run, update));
  if (!run.shared_noise_unit) return unless_clipped(run, clipped_words(run, update));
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
  if (has_weights(base, sum)) {
    auto weighted = messages::tensor::uninitialised(base.size());
    weighted_words_of(run).decode(base.values(), sum, weighted.mutate());
    return weighted;
  }
  auto model = mean_model(base, sum, count, word_unit(run, round));
  const double step = wide_unit(run.options) / static_cast<double>(count);
  const auto to = model.mutate();
  auto second_word = sum.begin() + static_cast<std::ptrdiff_t>(base.size());
  for (const auto i : wide_positions(run))
    to[i] = static_cast<float>(to[i] + step * *second_word++);
  return model;
}

std::uint64_t weight_of_sum(const plan& run, const messages::tensor& base,
                            std::span<const std::int32_t> sum, std::size_t count) {
  return std::max<std::uint64_t>(
      count, has_weights(base, sum) ? weighted_words_of(run).total_weight(sum) : 0);
}

}  // namespace starling::actors
