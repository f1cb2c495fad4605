#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <thread>

#include "transports/nat/format/nat_format.hpp"

namespace starling::transports {

/// Has the gateway, if it does such things, let through what comes to a UDP port of its own, by
/// NAT-PMP or else by UPnP, and keeps it so until destroyed; which waits until the gateway has
/// answered what it is being asked, or does not. One that does not answer is asked again, less and
/// less often; one that has answered is asked anew halfway to the end of what it has granted, and
/// within half a minute after it was started anew.
///
/// RFC: 6886 (NAT-PMP). UPnP Forum: InternetGatewayDevice, WANIPConnection.
class gateway_mapping {
 public:
  /// Where others reach the port from now on. On a thread of its own.
  using found = std::function<void(const nat_place& at)>;

  gateway_mapping(std::uint16_t port, found on_found);
  gateway_mapping(const gateway_mapping&) = delete;
  gateway_mapping& operator=(const gateway_mapping&) = delete;
  ~gateway_mapping();

 private:
  void run();
  /// Waits, and answers whether it has to end.
  bool ended_within(std::chrono::milliseconds time);

  std::uint16_t port_;
  found on_found_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool ended_ = false;
  std::jthread thread_;  // last: it uses the others
};

}  // namespace starling::transports
