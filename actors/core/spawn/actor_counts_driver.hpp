#pragma once

#include <array>
#include <chrono>
#include <cstdint>

#include "actors/core/spawn/actor_kind.hpp"

// What the actors of this process have done, by kind. Any thread may call anything.

namespace starling::actors {

enum class actor_event : unsigned char {
  spawned,
  ended,
  failed,
  restarted,
  // Of a message:
  arrived,
  begun,
  handled,
  dropped,  ///< Its receiver has ended.
};

/// Returns the count before, of this thread and of those that share its counters.
std::uint64_t count_event(actor_kind kind, actor_event event, std::uint64_t times = 1);

/// One message in so many is timed. A prime, so that no pattern of messages hides from it.
inline constexpr std::uint64_t messages_per_sample = 17;

/// Messages are timed only while one of these exists.
class actor_timing {
 public:
  actor_timing();
  ~actor_timing();
  actor_timing(const actor_timing&) = delete;
  actor_timing& operator=(const actor_timing&) = delete;

  static bool is_on();
};

enum class message_phase : unsigned char { mailbox, handler };
void note_sample(actor_kind kind, message_phase phase, std::chrono::nanoseconds time);

struct time_histogram {
  static constexpr std::array bounds{1e-5, 1e-4, 1e-3, 0.01, 0.1, 1.0, 10.0, 100.0};  ///< Seconds.
  std::array<std::uint64_t, bounds.size() + 1> counts{};  ///< Not cumulative.
  double seconds = 0;
};

struct actor_figures {
  std::uint64_t spawned = 0;
  std::uint64_t running = 0;
  std::uint64_t failures = 0;
  std::uint64_t restarts = 0;
  std::uint64_t messages = 0;  ///< That were handled.
  std::uint64_t waiting = 0;
  std::uint64_t in_handler = 0;
  time_histogram mailbox_time;
  time_histogram handler_time;
};
actor_figures figures_of(actor_kind kind);

}  // namespace starling::actors
