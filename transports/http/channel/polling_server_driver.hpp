#pragma once

#include "transports/http/channel/polling_session_driver.hpp"

namespace starling::transports {

/// The server's end of a polling channel. It ends when no request has come for `silence_max`.
class polling_server_session final : public polling_session {
 public:
  /// `ended` is called once.
  polling_server_session(boost::asio::io_context& context, const channel_options& options,
                         std::function<void()> ended);
  using polling_session::start_ticking;

  /// Takes a batch and answers 204, or 202 if the client must send it again. Throws: http_error.
  http_response receive(const http_request& request);
  /// Answers with a batch, or with 204 if none comes in time. Throws: http_error.
  http_response poll(const http_request& request);

 private:
  void proceed() override;
  void on_end() override;
  void tick() override;
  http_response take_batch(const http_request& request, bool may_wait);
  http_response answer_poll(std::uint64_t number);
  [[noreturn]] void reject_offset();

  std::function<void()> ended_;
  std::function<void()> wake_poll_;
  std::function<void()> wake_sender_;
  std::string last_batch_;  ///< Until the next poll shows that it has arrived.
  std::uint64_t sent_bytes_ = 0;
  std::uint64_t received_bytes_ = 0;
  std::uint64_t polls_ = 0;  ///< Only the latest is given a batch.
  messages::time_point last_request_;
};

/// The error for a session that has ended or never existed.
http_error unknown_polling_session();

}  // namespace starling::transports
