#pragma once

#include <span>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "messages/vocabulary/contribution.hpp"

// From one contribution for each node to one for each bucket. All lists ascend by sender.

namespace starling::actors {

/// The `samples` with which a node of a mesh announces a mean. `weight` is at least `updates`.
[[nodiscard]] messages::sample_count announced_samples(std::uint64_t weight, std::size_t updates);

/// In a mesh, returns for each bucket the mean that most of its members have announced; of a tie,
/// that of the first member. An announcement without samples says that its sender has no mean.
[[nodiscard]] std::vector<messages::contribution> announced_bucket_means(
    const plan& run, std::span<const messages::contribution> announced,
    messages::round_number round);

/// For simulated adversaries, returns the means of the buckets that hold none of them.
[[nodiscard]] std::vector<messages::contribution> honest_bucket_means(
    const plan& run, std::span<const messages::contribution> honest);

/// Returns the update with which each of `liars` in the bucket of `liar` makes `target` its mean,
/// if the bucket's other survivors are those among `honest`.
[[nodiscard]] messages::tensor update_for_bucket_mean(
    const plan& run, messages::node_id liar, std::span<const messages::node_id> liars,
    std::span<const messages::contribution> honest, const messages::tensor& target);

}  // namespace starling::actors
