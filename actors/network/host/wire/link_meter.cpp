#include "actors/network/host/wire/link_meter.hpp"

#include <algorithm>
#include <optional>

#include "actors/core/plan/buffer_budget.hpp"
#include "messages/vocabulary/host_messages.hpp"

namespace starling::actors {

void link_meter::sent(std::size_t bytes, messages::time_point now) {
  sent_ += bytes;
  if (bytes >= parcel_min) under_way_.push_back({sent_, delivered_, now});
}

bool link_meter::credited(std::uint64_t bytes, messages::time_point now) {
  constexpr auto queued_long = std::chrono::milliseconds(500);
  delivered_ += std::min(bytes, sent_ - delivered_);
  std::optional<parcel_record> last;
  for (; !under_way_.empty() && under_way_.front().end <= delivered_; under_way_.pop_front())
    last = under_way_.front();
  if (!last) return false;
  const auto took = std::max<messages::duration>(now - last->at, std::chrono::microseconds(1));
  note_round_trip(took);
  const double sample = static_cast<double>(delivered_ - last->delivered) /
                        std::chrono::duration<double>(took).count();
  // A parcel that did not wait shows only that there was little to send.
  if (sample > rate() || took > delay_ + queued_long) rates_[samples_++ % rates_.size()] = sample;
  return true;
}

double link_meter::rate() const {
  return std::ranges::max(rates_);
}

std::size_t link_meter::parcel_size() const {
  return std::clamp(static_cast<std::size_t>(rate() / 10), parcel_min, messages::parcel_max);
}

std::size_t link_meter::window() const {
  constexpr double slack_seconds = 0.2;  // for a host that is busy
  if (samples_ == 0) return memory_budget::window_min;

  return std::max(3 * in_transit() + static_cast<std::size_t>(rate() * slack_seconds),
                  4 * parcel_size());
}

std::size_t link_meter::in_transit() const {
  return static_cast<std::size_t>(rate() * std::chrono::duration<double>(delay_).count());
}

std::uint64_t link_meter::bytes_arrived_max() const {
  return delivered_ + parcel_min;
}

}  // namespace starling::actors
