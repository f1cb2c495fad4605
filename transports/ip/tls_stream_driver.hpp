#pragma once

#include "transports/ip/byte_stream_driver.hpp"  // first: Asio needs <utility>

#include <openssl/bio.h>
#include <boost/beast/core/tcp_stream.hpp>

#include <vector>

namespace starling::transports {

/// TLS over a TCP stream, for `byte_stream`. OpenSSL reads and writes the socket itself, so an idle
/// connection holds no record buffers; Asio's TLS stream keeps four of 17 KiB each.
///
/// One read and one write may be pending. Callbacks are never called inside the starting call, and
/// errors are those of Asio's stream. The deadline of `tcp` applies whenever an operation waits.
class tls_stream : public std::enable_shared_from_this<tls_stream> {
 public:
  using error_code = byte_stream::error_code;
  using count_callback = byte_stream::count_callback;

  /// Throws: std::bad_alloc.
  tls_stream(byte_stream::tcp::socket socket, SSL_CTX* context);

  boost::beast::tcp_stream& tcp() { return tcp_; }
  /// As the client of `server`, whose name or address it checks; as a server if that is empty.
  void handshake(const std::string& server, byte_stream::callback done);
  void read(boost::asio::mutable_buffer into, count_callback done);
  void write(const byte_stream::pieces& from, count_callback done);
  void shutdown(byte_stream::callback done);

 private:
  /// A call of OpenSSL, which is repeated while it needs more input.
  using operation = std::function<int()>;
  using callbacks = std::vector<byte_stream::callback>;

  static const BIO_METHOD* socket_method();
  int receive(BIO* bio, char* into, std::size_t size);
  int send(const char* bytes, std::size_t size);

  [[nodiscard]] bool expect_server(const std::string& server);
  void run(operation call, count_callback done);
  [[nodiscard]] error_code error_of(int reason) const;
  void complete(error_code error, std::size_t count, count_callback done);
  void complete_when_sent(std::size_t count, count_callback done);
  void flush();

  boost::beast::tcp_stream tcp_;
  std::unique_ptr<SSL, void (*)(SSL*)> ssl_;

  std::array<char, 1024> input_{};  ///< What ends a wait; the rest comes straight from the socket.
  boost::asio::const_buffer unread_;
  bool drained_ = true;  ///< The last read has emptied the socket.
  error_code read_error_;

  std::string unsent_;    ///< What the socket did not take at once.
  std::string flushing_;  ///< Goes before `unsent_`.
  /// The pending write owns these, since they in turn own this stream.
  std::weak_ptr<callbacks> after_flush_;
  error_code write_error_;
};

}  // namespace starling::transports
