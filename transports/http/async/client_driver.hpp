#pragma once

#include "transports/http/stream_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/steady_timer.hpp>

#include <deque>

#include "transports/http/url.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::transports {

/// A client of one server that holds no thread: one operation at a time, on the thread of its
/// context. It keeps its connection, and opens another when the server has closed that.
class async_http_client : public std::enable_shared_from_this<async_http_client> {
 public:
  /// `error` is empty after success.
  using connect_callback = std::function<void(const std::string& error)>;
  using response_callback = std::function<void(messages::result<http_response, std::string>)>;

  /// `connect_max` is for each address of the host, and again for the tunnel and for TLS.
  async_http_client(boost::asio::io_context& context, http_target target,
                    messages::duration connect_max, const http_limits& limits);

  /// Opens a connection that reaches the server itself: through a proxy it is a tunnel.
  void connect(connect_callback done);
  void send(http_request request, response_callback done);
  /// The open connection.
  http_stream& stream() { return *stream_; }
  /// Returns the fields with the token that was found for the open connection, if any was.
  [[nodiscard]] std::map<std::string, std::string> with_found_token(
      std::map<std::string, std::string> fields) const;
  /// Ends the operation in progress without calling back.
  void cancel();

 private:
  using tcp = byte_stream::tcp;
  using error_code = byte_stream::error_code;

  void open(bool tunnel, connect_callback done);
  void try_next_address(const std::string& last_error);
  void open_tunnel();
  void start_tls();
  void finish_opening(const std::string& error);
  void exchange(http_request request, response_callback done);
  void read_response();
  void finish_exchange(messages::result<http_response, std::string> result);
  [[nodiscard]] bool is_reusable();
  [[nodiscard]] std::string describe(error_code error) const;

  http_target target_;
  messages::duration connect_max_;
  http_limits limits_;
  tcp::resolver resolver_;
  tcp::socket socket_;
  boost::asio::steady_timer timer_;
  std::deque<tcp::endpoint> addresses_;  ///< Not yet tried.
  std::optional<http_stream> stream_;
  std::optional<http_response_parser> parser_;
  std::string found_token_;
  connect_callback on_open_;
  response_callback on_response_;
  bool tunnel_ = false;
  bool keep_alive_ = false;
  bool cancelled_ = false;
};

}  // namespace starling::transports
