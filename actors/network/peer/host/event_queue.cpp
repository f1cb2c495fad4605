#include "actors/network/peer/host/event_queue.hpp"

#include <utility>

namespace starling::actors {

namespace {

std::size_t queued_size_of(const peer_event& event) {
  std::size_t size = peer_event_queue::event_overhead;
  if (const auto* message = std::get_if<message_received>(&event)) size += message->payload.size();
  if (const auto* news = std::get_if<publication_received>(&event)) size += news->payload.size();
  return size;
}

}  // namespace

void peer_event_queue::push(peer_event event) {
  const auto size = queued_size_of(event);
  if (!events_.empty() && bytes_ + size > bytes_max_) {
    ++dropped_;
    return;
  }
  warn_of_dropped();
  bytes_ += size;
  events_.push_back(std::move(event));
}

std::optional<peer_event> peer_event_queue::pop() {
  if (events_.empty()) warn_of_dropped();
  if (events_.empty()) return std::nullopt;
  std::optional<peer_event> event(std::move(events_.front()));
  events_.pop_front();
  bytes_ -= queued_size_of(*event);
  return event;
}

void peer_event_queue::warn_of_dropped() {
  if (dropped_ == 0) return;
  bytes_ += event_overhead;
  events_.emplace_back(peer_warning{"events were not read in time; dropped: " +
                                    std::to_string(std::exchange(dropped_, 0))});
}

}  // namespace starling::actors
