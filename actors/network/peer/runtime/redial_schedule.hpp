#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "messages/types/random.hpp"
#include "messages/types/time.hpp"

namespace starling::actors {

/// Chooses which of several servers to dial next, and when.
///
/// After a failure the next server is tried at once. Each time that all have failed, the pause
/// doubles from `pause_min` to `pause_max`; a random part of up to half is left out, so that many
/// peers do not return together. A server that has rejected this peer is not tried again.
class redial_schedule {
 public:
  static constexpr auto pause_min = std::chrono::milliseconds(100);
  static constexpr auto pause_max = std::chrono::seconds(5);

  struct attempt {
    std::size_t server = 0;
    messages::duration pause{};
  };

  /// The first attempt goes to server 0.
  redial_schedule(std::size_t server_count, std::uint64_t seed);

  void joined(messages::time_point now);
  /// The connection could not be opened; `status` is that of the HTTP response, or 0. Returns
  /// nothing once every server has rejected this peer.
  [[nodiscard]] std::optional<attempt> refused(int status);
  /// The link has ended, before or after it joined.
  [[nodiscard]] std::optional<attempt> ended(bool is_permanent, messages::time_point now);

 private:
  enum class standing : unsigned char { untried, has_worked, rejects };

  std::optional<attempt> next_server();
  messages::duration next_pause();

  std::vector<standing> servers_;
  messages::random_source random_;
  std::size_t current_ = 0;
  std::size_t failures_ = 0;  ///< Since the last pause.
  std::uint64_t pauses_ = 0;  ///< Since the last session that lasted.
  std::optional<messages::time_point> joined_at_;
};

}  // namespace starling::actors
