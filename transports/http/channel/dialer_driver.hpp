#pragma once

#include <map>

#include "transports/channel/channel.hpp"
#include "transports/http/channel/options.hpp"

namespace starling::transports {

struct dial_options {
  std::string url;  ///< http(s)://HOST[:PORT][/PREFIX]
  std::string path = default_channel_path;
  std::map<std::string, std::string> fields{};  ///< Such as "authorization".
  std::string authority{};                      ///< A PEM file; empty for the system's.
  channel_options channel = http_channel_options();
  bool websocket = true;  ///< Whether to try WebSocket before polling.
  /// Is called at most once, with a sentence that says why the dialer polls.
  std::function<void(const std::string& notice)> on_fallback{};
  bool finds_token = false;  ///< See `http_target`.
};

struct dial_failure {
  int status = 0;      ///< Of the HTTP response; 0 if none came.
  std::string body{};  ///< Of that response.
  std::string reason;  ///< A printable sentence, with the status and the server's message.
};

/// Opens channels to the `channel_routes` of one server: by WebSocket, or by polling where the
/// upgrade does not come through. It honours http_proxy, https_proxy and no_proxy.
///
/// Any thread may use it. Callbacks run on `io_thread`, and never after the destructor returns.
class channel_dialer {
 public:
  /// Throws: std::runtime_error if the URL, a field, the authority or the proxy is unusable.
  explicit channel_dialer(dial_options options);
  /// Abandons the attempts in progress; open channels live on.
  ~channel_dialer();
  channel_dialer(const channel_dialer&) = delete;
  channel_dialer& operator=(const channel_dialer&) = delete;

  /// Starts one attempt, which ends in one call of `opened` or of `failed`.
  void dial(accept_callback opened, std::function<void(dial_failure)> failed);

  struct state;

 private:
  std::shared_ptr<state> state_;
};

}  // namespace starling::transports
