#include "deploy/server/api/web_line_driver.hpp"

#include <utility>  // before Asio, which uses std::exchange without it

#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <netdb.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>

#include "transports/channel/endpoint.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy {

namespace {

namespace http = boost::beast::http;
constexpr auto message_within = std::chrono::seconds(30);

std::string tls_complaint() {
  const char* reason = ERR_reason_error_string(ERR_peek_last_error());
  ERR_clear_error();
  return reason != nullptr ? reason : "the connection has ended";
}

transports::endpoint host_and_port(const std::string& address) {
  auto at = transports::parse_endpoint("tcp://" + address);
  if (!at) throw line_broken("'" + address + "' is not HOST:PORT");
  return *std::move(at);
}

/// OpenSSL's own way to a socket would end a program that does not ignore SIGPIPE.
BIO* quiet_writer(int* socket) {
  static BIO_METHOD* const method = [] {
    auto* made = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "socket");
    BIO_meth_set_write(made, [](BIO* self, const char* bytes, int size) {
      const auto sent = ::send(*static_cast<int*>(BIO_get_data(self)), bytes, size, MSG_NOSIGNAL);
      BIO_clear_retry_flags(self);
      if (sent < 0 && errno == EAGAIN) BIO_set_retry_write(self);
      return static_cast<int>(sent);
    });
    BIO_meth_set_ctrl(made,
                      [](BIO*, int what, long, void*) -> long { return what == BIO_CTRL_FLUSH; });
    return made;
  }();
  BIO* made = BIO_new(method);
  BIO_set_data(made, socket);
  return made;
}

}  // namespace

tls_context tls_for_server(const std::string& certificate, const std::string& key) {
  tls_context made(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (SSL_CTX_use_certificate_chain_file(made.get(), certificate.c_str()) != 1 ||
      SSL_CTX_use_PrivateKey_file(made.get(), key.c_str(), SSL_FILETYPE_PEM) != 1) {
    throw std::runtime_error("'" + certificate + "' and '" + key +
                             "' are no certificate and its key in PEM: " + tls_complaint());
  }
  return made;
}

tls_context tls_for_client(const std::string& authority) {
  tls_context made(SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
  SSL_CTX_set_verify(made.get(), SSL_VERIFY_PEER, nullptr);
  if ((authority.empty() ? SSL_CTX_set_default_verify_paths(made.get())
                         : SSL_CTX_load_verify_file(made.get(), authority.c_str())) != 1) {
    throw std::runtime_error("'" + authority + "' holds no authority in PEM: " + tls_complaint());
  }
  return made;
}

actors::descriptor web_socket(const std::string& address, bool listens) {
  const auto at = host_and_port(address);
  addrinfo wanted{};
  addrinfo* found = nullptr;
  wanted.ai_socktype = SOCK_STREAM;
  if (at.host == "localhost") wanted.ai_family = AF_INET;  // as most mean it
  if (const int wrong =
          ::getaddrinfo(at.host.c_str(), std::to_string(at.port).c_str(), &wanted, &found)) {
    throw line_broken(address + ": " + ::gai_strerror(wrong));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> all(found, ::freeaddrinfo);
  for (; found != nullptr; found = found->ai_next) {
    actors::descriptor made(::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int s = made.number(), yes = 1;
    const timeval patience{5, 0};
    ::setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    ::setsockopt(s, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    if (listens ? ::bind(s, found->ai_addr, found->ai_addrlen) == 0 && ::listen(s, SOMAXCONN) == 0
                : ::connect(s, found->ai_addr, found->ai_addrlen) == 0)
      return made;
  }
  throw line_broken(address + ": " + std::strerror(errno == EINPROGRESS ? ETIMEDOUT : errno));
}

web_line::web_line(int socket, const tls_context& tls, const std::string& server)
    : socket_(socket) {
  BIO_socket_nbio(socket, 1);
  BIO_set_tcp_ndelay(socket, 1);
  if (!tls) return;
  tls_.reset(SSL_new(tls.get()), SSL_free);
  SSL_set_bio(tls_.get(), BIO_new_socket(socket, BIO_NOCLOSE), quiet_writer(&socket_));
  if (server.empty()) {
    SSL_set_accept_state(tls_.get());
    return;
  }
  const auto host = host_and_port(server).host;
  SSL_set_connect_state(tls_.get());
  SSL_set_tlsext_host_name(tls_.get(), host.c_str());
  if (SSL_set1_host(tls_.get(), host.c_str()) != 1) throw line_broken(tls_complaint());
}

template <class Call>
std::size_t web_line::transfer(short waits_for, Call call) {
  for (;;) {
    const auto size = static_cast<int>(call());
    if (size > 0) {
      deadline_ += std::chrono::microseconds(15) * size;
      return size;
    }
    const int why = tls_ ? SSL_get_error(tls_.get(), size) : 0;
    if (why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE) {
      waits_for = why == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
    } else if (tls_ || size == 0 || errno != EAGAIN) {
      throw line_broken(tls_complaint());
    }
    if (transports::now() > deadline_) throw line_broken("the other side takes too long");
    pollfd ready{socket_, waits_for, 0};
    ::poll(&ready, 1, 1000);
  }
}

void web_line::read_more() {
  std::array<char, 65'536> piece;
  unread_.append(piece.data(), transfer(POLLIN, [&] {
                   return tls_ ? SSL_read(tls_.get(), piece.data(), sizeof piece)
                               : ::recv(socket_, piece.data(), sizeof piece, 0);
                 }));
}

template <class Parser>
void web_line::parse(Parser& parser, bool whole) {
  constexpr std::size_t unparsed_bytes_max = 1 << 18;
  deadline_ = transports::now() + message_within;
  if (!parser.got_some()) parser.body_limit(web_body_bytes_max);
  while (!(whole ? parser.is_done() : parser.is_header_done())) {
    if (unread_.empty()) read_more();
    boost::system::error_code error;
    unread_.erase(0, parser.put(boost::asio::buffer(unread_), error));
    if (error == http::error::body_limit)
      throw web_refusal(413, "too_large", "a body has at most 51 MiB");
    if (error == http::error::header_limit || unread_.size() > unparsed_bytes_max)
      throw web_refusal(431, "too_large", "a head has at most 8 KiB");
    if (error && error != http::error::need_more)
      throw web_refusal(400, "malformed", "this is no HTTP/1.1: " + error.message());
    if (error) read_more();
  }
}

web_request web_line::read_request(const std::function<void(web_request&, std::size_t)>& admit) {
  http::request_parser<http::string_body> parser;
  parse(parser, false);
  const std::string target(parser.get().target());
  web_request asked{std::string(parser.get().method_string()), target.substr(0, target.find('?'))};
  asked.query = target.substr(std::min(target.size(), asked.path.size() + 1));
  for (const auto& field : parser.get()) {
    std::string name(field.name_string());
    for (char& c : name) c = static_cast<char>(std::tolower(c));
    asked.fields[name] = std::string(field.value());
  }
  asked.fields["connection"] =
      parser.keep_alive() && parser.get().version() == 11 ? "keep-alive" : "close";
  admit(asked, parser.chunked() ? web_body_bytes_max : parser.content_length().value_or(0));
  if (asked.field("expect") == "100-continue") write("HTTP/1.1 100 Continue\r\n\r\n");
  parse(parser, true);
  asked.body = std::move(parser.get().body());
  return asked;
}

web_answer web_line::read_answer() {
  http::response_parser<http::string_body> parser;
  parse(parser, true);
  return {static_cast<int>(parser.get().result_int()), std::move(parser.get().body())};
}

void web_line::write(std::string_view bytes) {
  deadline_ = transports::now() + message_within;
  while (!bytes.empty()) {
    const auto size = static_cast<int>(std::min<std::size_t>(bytes.size(), 1 << 18));
    bytes.remove_prefix(transfer(POLLOUT, [&] {
      return tls_ ? SSL_write(tls_.get(), bytes.data(), size)
                  : ::send(socket_, bytes.data(), size, MSG_NOSIGNAL);
    }));
  }
}

void web_line::write(const web_request& asked) {
  auto text = asked.method + ' ' + asked.path + " HTTP/1.1\r\n";
  for (const auto& [name, value] : asked.fields)
    text.append(name).append(": ").append(value) += "\r\n";
  write(text + "Content-Length: " + std::to_string(asked.body.size()) + "\r\n\r\n" + asked.body);
}

void web_line::write(const web_answer& answer, bool last, bool with_body) {
  auto text = "HTTP/1.1 " + std::to_string(answer.status) + ' ' +
              std::string(http::obsolete_reason(http::int_to_status(answer.status))) +
              "\r\nContent-Type: " + answer.type +
              "\r\nCache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n" + answer.fields;
  if (last) text += "Connection: close\r\n";
  if (!answer.stream) text += "Content-Length: " + std::to_string(answer.body.size()) + "\r\n";
  text += "\r\n";
  if (with_body) text += answer.body;
  write(text);
}

void web_line::see_off() {
  ::shutdown(socket_, SHUT_WR);
  for (const auto until = transports::now() + std::chrono::seconds(2); transports::now() < until;
       unread_.clear()) {
    deadline_ = until;
    read_more();
  }
}

}  // namespace starling::deploy
