// Replaces the WebSocket transport in a build with STARLING_WEBSOCKET=OFF.

#include "transports/websocket/ws_driver.hpp"

namespace starling::transports {

namespace {

constexpr const char* websocket_left_out =
    "this build has no WebSocket transport; configure it with -DSTARLING_WEBSOCKET=ON";

}  // namespace

messages::result<std::unique_ptr<channel>, std::string> open_ws(
    const endpoint& /*to*/,
    channel_events /*events*/,  // NOLINT(performance-unnecessary-value-param): as declared
    const channel_options& /*options*/) {
  return messages::failure<std::string>{websocket_left_out};
}

messages::result<std::unique_ptr<listener>, std::string> listen_ws(
    const endpoint& /*at*/,
    accept_callback /*accept*/,  // NOLINT(performance-unnecessary-value-param): as declared
    const channel_options& /*options*/) {
  return messages::failure<std::string>{websocket_left_out};
}

}  // namespace starling::transports
