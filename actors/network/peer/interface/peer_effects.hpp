#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include "actors/network/peer/interface/peer_events.hpp"
#include "messages/types/time.hpp"

// What the cores of a peer take and return.

namespace starling::actors {

/// An instant on both clocks. Timers use `steady`; tickets and publications use `wall`.
struct peer_time {
  messages::time_point steady;
  messages::wall_time wall;

  [[nodiscard]] std::int64_t wall_seconds() const {
    return std::chrono::floor<std::chrono::seconds>(wall).time_since_epoch().count();
  }
};

struct write_frame {
  session_id session;
  std::vector<std::byte> bytes;
};
struct close_link {
  session_id session;
  close_cause cause;
};
using peer_effect = std::variant<write_frame, close_link, peer_event>;
using peer_effects = std::vector<peer_effect>;

/// What the content cores produce: control messages that are not yet sealed, and events.
struct content_effects {
  std::vector<std::pair<session_id, messages::peer_control>> sends;
  std::vector<peer_event> events;
};

}  // namespace starling::actors
