#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "messages/vocabulary/host_messages.hpp"

// A host says what it does before it sends any `call_frame`.

namespace starling::actors {

enum class host_activity : std::uint8_t { run, calls, start_exchange, data_comparison };

inline constexpr std::string_view announcement_topic = "starling/activity";

inline messages::posting announcement_of(host_activity activity) {
  messages::posting out;
  out.topic = announcement_topic;
  out.content.push_back(static_cast<std::uint8_t>(activity));
  return out;
}

/// None where the posting is no announcement. A later release may name an activity unknown here.
inline std::optional<host_activity> activity_in(const messages::posting& posting) {
  const bool announces = posting.topic == announcement_topic &&
                         posting.key == decltype(posting.key){} && !posting.content.empty();
  return announces ? std::optional(static_cast<host_activity>(posting.content[0])) : std::nullopt;
}

}  // namespace starling::actors
