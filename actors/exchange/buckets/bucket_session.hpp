#pragma once

#include <cstddef>

#include "actors/core/plan/plan.hpp"
#include "aggregation/secure/secure_session.hpp"
#include "messages/vocabulary/bucket_messages.hpp"

namespace starling::actors {

/// Returns the session in which `bucket` sums its changes of `base` in `round`.
///
/// It also binds the swarm's name and seed and what an integer stands for, so a host with other
/// settings drops out instead of spoiling the sum.
[[nodiscard]] aggregation::secure_session bucket_session(const plan& run, std::size_t bucket,
                                                         messages::round_number round,
                                                         const messages::tensor& base);

/// Both share the masked words with their argument.
[[nodiscard]] messages::bucket_packet to_bucket_packet(messages::round_number round,
                                                       aggregation::secure_step step,
                                                       const aggregation::secure_packet& packet);
[[nodiscard]] aggregation::secure_packet to_secure_packet(const messages::bucket_packet& packet);

/// Counts a rejected packet, unless a lossy network explains it.
void count_rejection(const plan& run, aggregation::secure_rejection why);

}  // namespace starling::actors
