#pragma once

#include <memory>

#include "actors/system/descriptor_driver.hpp"
#include "messages/types/time.hpp"
#include "transports/http/message.hpp"

struct ssl_st;
struct ssl_ctx_st;

namespace starling::deploy {

/// The other side cannot be reached, or has gone.
struct line_broken : std::runtime_error {
  using runtime_error::runtime_error;
};

using tls_context = std::shared_ptr<ssl_ctx_st>;
/// PEM files. A client without an authority believes the system's. Throws: std::runtime_error.
tls_context tls_for_server(const std::string& certificate, const std::string& key);
tls_context tls_for_client(const std::string& authority);

/// A TCP socket that listens at HOST:PORT, or is connected to it. Throws: line_broken.
actors::descriptor web_socket(const std::string& address, bool listens);

/// HTTP/1.1 on one connection, for a thread that may wait. A message has 30 seconds, and one more
/// for each 64 KiB. All throw line_broken, or web_refusal for what is no HTTP or too long.
class web_line {
 public:
  /// `tls` may be null. `server`: of a client, the HOST:PORT whose certificate it expects.
  web_line(int socket, const tls_context& tls, const std::string& server = {});
  web_line(const web_line&) = delete;
  web_line& operator=(const web_line&) = delete;

  /// `admit(head, bytes that may follow)` is called before the body is read.
  web_request read_request(const std::function<void(web_request&, std::size_t)>& admit);
  web_answer read_answer();
  void write(const web_request& asked);
  void write(const web_answer& answer, bool last, bool with_body = true);
  void write(std::string_view bytes);
  /// Reads on for a moment: a connection that closes with bytes unread loses its answer.
  void see_off();

 private:
  void read_more();
  template <class Parser>
  void parse(Parser& parser, bool whole);
  template <class Call>
  std::size_t transfer(short waits_for, Call call);

  int socket_;
  std::shared_ptr<ssl_st> tls_;
  std::string unread_;
  messages::time_point deadline_;
};

}  // namespace starling::deploy
