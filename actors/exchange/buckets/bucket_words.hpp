#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "actors/core/plan/mask_stages.hpp"
#include "actors/core/plan/plan.hpp"

// Between a model's changes and the 32-bit integers of a secure sum.

namespace starling::actors {

/// `secure_aggregation.range` where the swarm file does not set it.
inline constexpr double bucket_range_default = 64;

/// Returns the change of a parameter that the integer 1 stands for.
[[nodiscard]] double word_unit(const plan& run, messages::round_number round);

/// Whether the sums of this round are `weighted_words`. Between hosts that can end at any time, so
/// a sum asks once, and then goes by the number of its words.
[[nodiscard]] bool sums_carry_weights(const plan& run, messages::round_number round);

/// Among the notes of a checkpoint whose run does not clip.
inline constexpr const char* unclipped_sums_note = "unclipped sums";

/// Whether an update beyond the range is clipped, with a warning, instead of failing the run. So it
/// is in a run that release 0.5.0 has stored, or takes part in.
[[nodiscard]] bool clips_updates(const plan& run);

/// Without weights: one for each parameter, and with `plan::wide_statistics` another for each
/// running statistic.
[[nodiscard]] std::size_t word_count(const plan& run, const messages::tensor& base,
                                     messages::round_number round);

/// Returns the integers that `node` masks. An honest update that exceeds the range is counted, and
/// becomes one that changes nothing. A simulated adversary ignores the range.
///
/// Shape:  `word_count`; empty if the update is not float32 or has another size than its base.
/// Throws: logic_error if an honest update with shared noise lacks its exact integers.
[[nodiscard]] std::vector<std::int32_t> update_words(const plan& run, messages::node_id node,
                                                     const local_update& update);

/// Returns `base` plus the mean of `count` changes whose integers add up to `sum`.
[[nodiscard]] messages::tensor mean_model(const messages::tensor& base,
                                          std::span<const std::int32_t> sum, std::size_t count,
                                          double unit);
/// The same for the `word_count` integers of a round.
[[nodiscard]] messages::tensor mean_model(const plan& run, const messages::tensor& base,
                                          std::span<const std::int32_t> sum, std::size_t count,
                                          messages::round_number round);
/// What that model weighs: the examples of its updates, and at least their `count`.
[[nodiscard]] std::uint64_t weight_of_sum(const plan& run, const messages::tensor& base,
                                          std::span<const std::int32_t> sum, std::size_t count);

}  // namespace starling::actors
