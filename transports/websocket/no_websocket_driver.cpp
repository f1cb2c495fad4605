// Replaces the WebSocket transport in a build with STARLING_WEBSOCKET=OFF.

#include "transports/websocket/ws_driver.hpp"
#include "transports/websocket/ws_upgrade_driver.hpp"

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

std::string why_no_websocket() {
  return websocket_left_out;
}

// NOLINTBEGIN(performance-unnecessary-value-param): as declared
void accept_upgrade(byte_stream /*stream*/, const header_fields& /*fields*/,
                    const channel_options& /*options*/, ws_link_callback /*opened*/) {}

void request_upgrade(byte_stream /*stream*/, const ws_request& /*request*/,
                     const channel_options& /*options*/, ws_link_callback /*opened*/,
                     std::function<void(const ws_refusal&)> refused) {
  refused({.error = websocket_left_out});
}
// NOLINTEND(performance-unnecessary-value-param)

}  // namespace starling::transports
