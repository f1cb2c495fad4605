#pragma once

#include <optional>

#include "messages/vocabulary/round_messages.hpp"

namespace starling::actors {

/// The round for which a message proposes an update; none for other messages.
[[nodiscard]] inline std::optional<messages::round_number> proposed_round(
    const messages::content& what) {
  if (const auto* whole = std::get_if<messages::model_update>(&what)) return whole->round;
  if (const auto* shards = std::get_if<messages::shard_list>(&what)) return shards->round;
  if (const auto* ranges = std::get_if<messages::range_list>(&what)) return ranges->round;
  if (const auto* masked = std::get_if<messages::bucket_packet>(&what)) return masked->round;
  if (const auto* particle = std::get_if<messages::particle_status>(&what)) return particle->round;
  return std::nullopt;
}

}  // namespace starling::actors
