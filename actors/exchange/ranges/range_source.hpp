#pragma once

#include <cstddef>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "messages/vocabulary/round_messages.hpp"

// A leaf's side of docs/protocols/ranges.md.

namespace starling::actors {

/// The most ranges that one request is answered with.
inline constexpr std::size_t ranges_per_request_max = 16;
/// With `exchange.shards: auto`, updates of at most so many ranges are sent whole: that saves a
/// round trip, and the root would hold as much of them anyway.
inline constexpr std::size_t ranges_sent_whole_max = 4;

/// Whether the settings let the root combine round `round` range by range.
[[nodiscard]] bool combines_by_ranges(const plan& run, messages::round_number round);

/// What a leaf sends to its parent for this update: a `range_list` if the parent can fetch ranges
/// and that pays, otherwise the update. An update that is not finite is always sent whole.
[[nodiscard]] messages::content announce_update(const plan& run, messages::node_id parent,
                                                const messages::model_update& update);

/// The answer to a request: ranges of `update`, or the whole of it. Empty for another round.
[[nodiscard]] std::vector<messages::content> answer_ranges(const messages::model_update& update,
                                                           const messages::range_request& request);

}  // namespace starling::actors
