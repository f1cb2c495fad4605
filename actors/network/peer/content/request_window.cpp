#include "actors/network/peer/content/request_window.hpp"

#include <algorithm>
#include <iterator>

namespace starling::actors {

namespace {

constexpr int overtaken_max = 3;
constexpr messages::duration initial_rtt = std::chrono::milliseconds(250);
constexpr messages::duration queueing_delay_target = std::chrono::milliseconds(200);
constexpr messages::duration probe_timeout_min = std::chrono::milliseconds(200);
/// Probes are small, so they do not back off: a few lost ones must not add up to a stall.
constexpr messages::duration probe_interval_max = std::chrono::seconds(1);

template <class Predicate>
std::vector<open_request> take_requests(std::vector<open_request>& open, Predicate matches) {
  std::vector<open_request> taken;
  std::ranges::copy_if(open, std::back_inserter(taken), matches);
  std::erase_if(open, matches);
  return taken;
}

}  // namespace

bool request_window::has_room() const {
  const auto is_chunk = [](const open_request& request) { return request.chunk.has_value(); };
  return static_cast<std::size_t>(std::ranges::count_if(open_, is_chunk)) < chunks_;
}

bool request_window::is_open(std::uint64_t number) const {
  return std::ranges::find(open_, number, &open_request::number) != open_.end();
}

void request_window::remove(const messages::content_id& id) {
  std::erase_if(open_, [&id](const open_request& request) { return request.id == id; });
}

std::optional<open_request> request_window::on_chunk(std::uint64_t number,
                                                     messages::time_point now) {
  const auto found = std::ranges::find(open_, number, &open_request::number);
  if (found == open_.end() || !found->chunk) return std::nullopt;
  const open_request answered = *found;
  // A manifest may be late without being lost: the other side's application is asked for the item.
  for (auto earlier = open_.begin(); earlier != found; ++earlier) {
    if (earlier->chunk) ++earlier->overtaken;
  }
  open_.erase(found);
  adapt(now - answered.sent);
  return answered;
}

void request_window::adapt(messages::duration round_trip) {
  rtt_.sample(round_trip);
  min_rtt_ = std::min(min_rtt_, round_trip);
  const bool queueing = round_trip - min_rtt_ > queueing_delay_target;
  chunks_ = std::clamp(queueing ? chunks_ - 1 : chunks_ + 1, chunks_min, chunks_max);
}

std::vector<open_request> request_window::take_overtaken() {
  return take_requests(
      open_, [](const open_request& request) { return request.overtaken >= overtaken_max; });
}

std::optional<messages::time_point> request_window::probe_deadline() const {
  if (open_.empty()) return std::nullopt;
  const auto timeout = std::max(2 * rtt_.smoothed().value_or(initial_rtt), probe_timeout_min);
  return std::max(open_.front().sent + timeout,
                  last_probe_ + std::min(timeout, probe_interval_max));
}

std::vector<open_request> request_window::on_probe_reply(std::uint64_t number) {
  return take_requests(open_,
                       [number](const open_request& request) { return request.number < number; });
}

}  // namespace starling::actors
