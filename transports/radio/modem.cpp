#include "transports/radio/modem.hpp"

#include <algorithm>
#include <utility>

namespace starling::transports {

std::size_t modem::add_address(messages::agent_address address) {
  stations_.push_back({address});
  return stations_.size() - 1;
}

std::vector<radio_packet> modem::receive(std::size_t station, radio_time now) {
  for (auto& packet : listen(now)) {
    const auto sender = std::ranges::find_if(stations_, [&](const served_station& one) {
      return packet.address ? *packet.address == one.address.uplink() : stations_.size() == 1;
    });
    if (sender != stations_.end() && sender->unread.size() < unread_packets_max)
      sender->unread.push_back(std::move(packet));
  }
  return std::exchange(stations_[station].unread, {});
}

}  // namespace starling::transports
