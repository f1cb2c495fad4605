#pragma once

#include <vector>

#include "transports/channel/channel.hpp"
#include "transports/http/channel/options.hpp"
#include "transports/http/server_driver.hpp"

namespace starling::transports {

/// Who has opened a channel.
struct channel_origin {
  std::string address;  ///< Of the client, or of its proxy.
  http_credential credential = http_credential::none;
  bool polling = false;  ///< It uses plain requests instead of a WebSocket.
};

/// Takes an open channel and returns its events; dropping the channel closes it. It and the events
/// run on the server's I/O thread and must not block. `channel_events::opened` is not needed.
using http_accept_callback =
    std::function<channel_events(std::unique_ptr<channel>, const channel_origin&)>;

struct channel_route_options {
  std::string path = default_channel_path;
  http_guard::access access = http_guard::access::worker;
  channel_options channel = http_channel_options();
};

/// Returns the routes at which a `channel_dialer` opens channels. A channel may outlive the
/// server, which closes it when it is destroyed.
///
/// Routes: GET PATH upgrades to WebSocket. POST PATH opens a polling session, POST PATH/ID sends
///         to it, and GET PATH/ID is its long poll.
std::vector<http_route> channel_routes(http_accept_callback accept,
                                       const channel_route_options& options = {});

}  // namespace starling::transports
