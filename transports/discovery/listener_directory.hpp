#pragma once

#include <map>
#include <utility>

#include "messages/types/time.hpp"
#include "transports/discovery/announcement.hpp"

namespace starling::transports {

/// Tracks the announced listeners of one service until they are withdrawn or expire.
class listener_directory {
 public:
  struct changes {
    std::vector<endpoint> found{};
    std::vector<endpoint> lost{};
    bool rejected = false;  ///< The datagram was malformed, unreachable or over the limit.
  };

  /// A full directory rejects new listeners, so a flood displaces none that is known.
  listener_directory(std::string service, std::size_t listeners_max)
      : service_(std::move(service)), listeners_max_(listeners_max) {}

  /// Takes any bytes. Announcements of other services are ignored.
  changes receive(std::span<const std::byte> datagram, const std::string& sender_ip,
                  messages::time_point now);
  changes expire(messages::time_point now);
  /// Returns when `expire` is next due, or nothing if the directory is empty.
  [[nodiscard]] std::optional<messages::time_point> next_deadline() const;

 private:
  struct entry {
    endpoint address;
    messages::time_point expires;
  };

  std::string service_;
  std::size_t listeners_max_;
  std::map<std::string, entry> entries_;  ///< By the text of the address.
};

}  // namespace starling::transports
