#pragma once

#include "actors/network/peer/host/host_options.hpp"
#include "transports/http/channel/routes_driver.hpp"

namespace starling::actors {

/// An HTTP server with only the routes for channels. It asks for no token, since the peers'
/// handshake decides who is admitted.
class peer_listener {
 public:
  /// Throws: std::runtime_error.
  peer_listener(const std::string& address, const peer_listen_options& options,
                transports::http_accept_callback accept,
                const char* path = transports::default_channel_path);
  [[nodiscard]] const std::string& url() const { return url_; }

 private:
  transports::http_server server_;
  std::string url_;
};

}  // namespace starling::actors
