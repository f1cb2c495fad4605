#include "transports/discovery/listener_directory.hpp"

namespace starling::transports {

listener_directory::changes listener_directory::receive(std::span<const std::byte> datagram,
                                                        const std::string& sender_ip,
                                                        messages::time_point now) {
  const auto message = decode_announcement(datagram);
  if (!message) return {.rejected = true};
  if (message->service != service_) return {};
  const auto address = reachable_address(message->address, sender_ip);
  if (!address) return {.rejected = true};

  changes result;
  const auto key = to_string(*address);
  if (message->lifetime.count() == 0) {
    if (entries_.erase(key) > 0) result.lost.push_back(*address);
    return result;
  }
  if (!entries_.contains(key)) {
    if (entries_.size() >= listeners_max_) return {.rejected = true};
    result.found.push_back(*address);
  }
  entries_[key] = {*address, now + message->lifetime};
  return result;
}

listener_directory::changes listener_directory::expire(messages::time_point now) {
  changes result;
  for (const auto& [key, known] : entries_) {
    if (known.expires <= now) result.lost.push_back(known.address);
  }
  for (const auto& address : result.lost) entries_.erase(to_string(address));
  return result;
}

std::optional<messages::time_point> listener_directory::next_deadline() const {
  std::optional<messages::time_point> earliest;
  for (const auto& [key, known] : entries_) {
    if (!earliest || known.expires < *earliest) earliest = known.expires;
  }
  return earliest;
}

}  // namespace starling::transports
