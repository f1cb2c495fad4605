#pragma once

#include "transports/http/async/client_driver.hpp"
#include "transports/http/channel/polling_session_driver.hpp"

namespace starling::transports {

/// The client's end of a polling channel: one connection sends, and another waits for batches.
/// A request that fails without a response is repeated once. Used on `io_thread`.
class polling_client_session final : public polling_session {
 public:
  struct connections {
    std::shared_ptr<async_http_client> sender;
    std::shared_ptr<async_http_client> poller;
  };
  /// `pattern` has the session's path and the fields of every request.
  polling_client_session(connections clients, http_request pattern, const channel_options& options);
  void start();

 private:
  using outcome = messages::result<http_response, std::string>;
  enum class attempt : unsigned char { first, last };

  void proceed() override;
  void on_end() override;
  void tick() override;
  void post(attempt which);
  void posted(const outcome& response, attempt which);
  void poll(attempt which);
  void polled(const outcome& response, attempt which);
  [[nodiscard]] http_request request_at(const char* method, std::uint64_t offset) const;

  connections clients_;
  http_request pattern_;
  std::string batch_;  ///< On its way.
  std::uint64_t sent_bytes_ = 0;
  std::uint64_t received_bytes_ = 0;
  bool sending_ = false;
  bool polling_ = false;
};

}  // namespace starling::transports
