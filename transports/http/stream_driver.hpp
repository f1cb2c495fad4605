#pragma once

#include "transports/http/message.hpp"
#include "transports/ip/byte_stream_driver.hpp"

// What the server and the client share. It includes Asio, so only their sources include it.

namespace starling::transports {

/// Returns a socket that is bound to HOST:PORT and listens; `on_bound` gets it in between.
/// Throws: connection_error.
byte_stream::tcp::socket listen_at(boost::asio::io_context& context, const std::string& address,
                                   bool prefer_ipv4, const std::function<void(int)>& on_bound);
/// Blocks for up to `timeout` at each address of the host. Throws: connection_error.
byte_stream::tcp::socket connect_to(boost::asio::io_context& context, const std::string& address,
                                    messages::duration timeout);

/// A plain or TLS connection whose operations fail at a deadline, one operation at a time.
class http_stream {
 public:
  /// `tls` may be null. The first deadline is `limits.timeout` after `start`.
  http_stream(byte_stream::tcp::socket socket, const std::shared_ptr<tls_context>& tls,
              const http_limits& limits, messages::time_point start);

  /// Sets a new deadline, unless the connection carries a single request.
  void allow(messages::duration time);
  [[nodiscard]] bool timed_out() const;
  /// The stream below, with the deadline applied to its next operation.
  byte_stream& next_layer();
  /// Gives up the stream below, without a deadline. Only the destructor may follow.
  byte_stream release();

  /// Appends to `received`.
  void read(byte_stream::callback done);
  void write(std::string head, std::string body, byte_stream::callback done);

  std::string received;

 private:
  void write_rest(std::size_t written, byte_stream::callback done);
  void credit(std::size_t bytes);

  byte_stream stream_;
  http_limits limits_;
  messages::time_point deadline_;
  std::string head_, body_;
  std::array<char, 65'536> buffer_;  ///< Uninitialised, so an idle connection touches few pages.
};

}  // namespace starling::transports
