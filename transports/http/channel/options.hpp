#pragma once

#include "transports/channel/channel_options.hpp"

namespace starling::transports {

inline constexpr const char* default_channel_path = "/api/v1/connect";

/// Limits for many channels that are mostly idle and may pass through proxies.
inline channel_options http_channel_options() {
  channel_options options;
  options.frame_max = {std::uint64_t{2} << 20U};
  options.queue_max = {std::uint64_t{8} << 20U};
  options.connect_max = std::chrono::seconds(10);
  options.silence_max = std::chrono::seconds(60);  // a WebSocket pings five times as often
  options.linger_max = std::chrono::seconds(5);
  options.channels_max = 10'240;  // polling sessions
  return options;
}

}  // namespace starling::transports
