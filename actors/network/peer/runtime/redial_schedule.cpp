#include "actors/network/peer/runtime/redial_schedule.hpp"

#include <algorithm>
#include <utility>

#include "messages/timing/backoff.hpp"

namespace starling::actors {

redial_schedule::redial_schedule(std::size_t server_count, std::uint64_t seed)
    : servers_(server_count, standing::untried), random_(seed) {}

void redial_schedule::joined(messages::time_point now) {
  servers_[current_] = standing::has_worked;
  joined_at_ = now;
}

std::optional<redial_schedule::attempt> redial_schedule::refused(int status) {
  const bool wrong_credential = status == 401 || status == 403;
  // Some proxies answer 404 while the server behind them restarts.
  const bool wrong_url = status != 0 && status < 500 && status != 408 && status != 429 &&
                         servers_[current_] == standing::untried;
  if (wrong_credential || wrong_url) servers_[current_] = standing::rejects;
  return next_server();
}

std::optional<redial_schedule::attempt> redial_schedule::ended(bool is_permanent,
                                                               messages::time_point now) {
  const auto joined_at = std::exchange(joined_at_, std::nullopt);
  if (is_permanent) servers_[current_] = standing::rejects;
  // A server that ends each session at once must not be dialed in a tight loop.
  if (is_permanent || !joined_at || now - *joined_at < pause_max) return next_server();
  failures_ = 0;
  pauses_ = 0;
  return attempt{current_, next_pause()};
}

std::optional<redial_schedule::attempt> redial_schedule::next_server() {
  const auto rejecting = std::ranges::count(servers_, standing::rejects);
  const auto usable = servers_.size() - static_cast<std::size_t>(rejecting);
  if (usable == 0) return std::nullopt;
  if (servers_[current_] != standing::rejects) ++failures_;
  do {
    current_ = (current_ + 1) % servers_.size();
  } while (servers_[current_] == standing::rejects);
  if (failures_ < usable) return attempt{current_, {}};
  failures_ = 0;
  return attempt{current_, next_pause()};
}

messages::duration redial_schedule::next_pause() {
  const messages::duration full = messages::backoff(pauses_++, pause_min, pause_max);
  return std::chrono::duration_cast<messages::duration>(full * random_.uniform(0.5, 1));
}

}  // namespace starling::actors
