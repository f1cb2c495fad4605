#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "messages/types/result.hpp"
#include "transports/channel/channel.hpp"
#include "transports/channel/endpoint.hpp"
#include "transports/link/link.hpp"

namespace starling::transports {

/// Both sides need the same `service`, `group` and `port`. The defaults stay on this machine.
struct discovery_options {
  std::string service = "starling";       ///< 1 to 64 bytes.
  std::string group = "127.255.255.255";  ///< An IPv4 broadcast or multicast address.
  std::uint16_t port = 7699;
  std::string local_address = "127.0.0.1";  ///< The IPv4 address of the interface to use.
  /// `announce`: the time between announcements.
  std::chrono::milliseconds interval = std::chrono::seconds(1);
  /// `announce`: how long each is valid. More than `interval`, and at most 24 hours.
  std::chrono::milliseconds lifetime = std::chrono::seconds(10);
  /// `announce`: delays and loses announcements, like `channel_options::emulate`.
  std::function<std::shared_ptr<link>()> emulate{};
  /// `discover`: further listeners are rejected.
  std::size_t listeners_max = 1024;
};

/// Called on the I/O thread, under the rules of `channel_events`. For each address, `found` and
/// `lost` alternate. Announcements are not authenticated.
struct discovery_events {
  std::function<void(const endpoint&)> found{};
  std::function<void(const endpoint&)> lost{};
};

/// Announces a listener. The destructor withdraws the announcement.
class announcer {
 public:
  virtual ~announcer() = default;
};

/// Reports listeners until it is destroyed, which may happen inside an event.
class discoverer {
 public:
  virtual ~discoverer() = default;
  /// Counts the announcements that were malformed, unreachable or beyond `listeners_max`.
  [[nodiscard]] virtual std::uint64_t rejected() const = 0;
};

/// Starts to announce the listener's address, and keeps no reference to the listener.
///
/// Errors: an invalid option, a socket error, or an address that the group cannot reach.
messages::result<std::unique_ptr<announcer>, std::string> announce(
    const listener& listening, const discovery_options& options = {});

/// Starts to report announced listeners, whose addresses `open_channel` accepts. Sends nothing.
///
/// Errors: an invalid option or a socket error.
messages::result<std::unique_ptr<discoverer>, std::string> discover(
    discovery_events events, const discovery_options& options = {});

}  // namespace starling::transports
