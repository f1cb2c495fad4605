#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "messages/types/hook.hpp"
#include "messages/types/result.hpp"
#include "transports/channel/channel.hpp"
#include "transports/channel/channel_options.hpp"
#include "transports/channel/endpoint.hpp"

namespace starling::transports {

class byte_stream;
struct ws_link;
struct ws_refusal;
struct ws_request;

/// What optional modules add to the transports.
struct registry {
  using opener = module_hook<messages::result<std::unique_ptr<channel>, std::string>(
      const endpoint&, channel_events, const channel_options&)>;
  using acceptor = module_hook<messages::result<std::unique_ptr<listener>, std::string>(
      const endpoint&, accept_callback, const channel_options&)>;
  using on_link = std::function<void(const ws_link&)>;

  opener open_nat{"nat"};
  acceptor listen_nat{"nat"};
  opener open_ws{"websocket"};
  acceptor listen_ws{"websocket"};
  module_hook<void(byte_stream, const std::map<std::string, std::string>&, const channel_options&,
                   on_link)>
      accept_upgrade{"websocket"};
  module_hook<void(byte_stream, const ws_request&, const channel_options&, on_link,
                   std::function<void(const ws_refusal&)>)>
      request_upgrade{"websocket"};
};

void add_modules(registry& into);
inline const registry& modules() {
  return filled_registry<registry>();
}

}  // namespace starling::transports
