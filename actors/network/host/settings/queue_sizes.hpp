#pragma once

#include <cstddef>

#include "actors/core/plan/plan.hpp"
#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// Byte limits of one connection between two hosts. Memory is taken only for what is there.
struct queue_sizes {
  std::size_t queue = 0;  ///< Frames that wait to be sent.
  std::size_t cache = 0;  ///< The largest tensor accepted, and the most that is ever remembered.
};

/// `queue_max`, raised to what the model needs: three rounds of updates may wait, and the cache
/// holds the updates that are sent at about the same time.
///
/// `model_bytes`: 0 where it is unknown. `senders`: members of one host that send in a round.
queue_sizes queue_sizes_for(std::size_t model_bytes, std::size_t senders, std::size_t queue_max);

/// The size of the model; where the plan has no dimension, of the largest message so far.
std::size_t model_bytes_of(const plan& shared);
/// A local node that sends its update in parts names the size of the whole in a list.
void note_model_size(const plan& shared, const messages::content& sent);
/// How many members send in a round, at most, in one direction of the connection to `host`.
std::size_t senders_to(const plan& shared, std::size_t host);

/// `queue_sizes_for` the connection to `host`. Where the plan has no dimension, the largest message
/// of a member here stands for the model, so the sizes may grow during the run.
queue_sizes queue_sizes_to(const plan& shared, std::size_t host);

}  // namespace starling::actors
