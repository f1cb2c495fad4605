#include "transports/ip/byte_stream_driver.hpp"

#include <boost/asio/ssl/context.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/websocket/teardown.hpp>

#include <chrono>

#include "transports/ip/tls_stream_driver.hpp"

namespace starling::transports {

namespace asio = boost::asio;
namespace beast = boost::beast;

struct tls_context {
  asio::ssl::context real{asio::ssl::context::tls};
};

messages::result<std::shared_ptr<tls_context>, std::string> make_tls_context(const tls_files& files,
                                                                             bool server) {
  using messages::failure;
  auto made = std::make_shared<tls_context>();
  auto& context = made->real;
  boost::system::error_code error;
  context.set_options(asio::ssl::context::default_workarounds | asio::ssl::context::no_sslv2 |
                          asio::ssl::context::no_sslv3 | asio::ssl::context::no_tlsv1 |
                          asio::ssl::context::no_tlsv1_1,
                      error);
  const auto wrong = [&error](const std::string& file, const char* what) {
    return failure<std::string>{"wss: the " + std::string(what) + " \"" + file +
                                "\" cannot be used: " + error.message()};
  };
  const bool checks = !server || files.mutual;
  if (checks && files.authority.empty()) {
    return failure<std::string>{"wss: an authority is needed to check the other side"};
  }
  if (server && (files.certificate.empty() || files.key.empty())) {
    return failure<std::string>{"wss: a server needs a certificate and a key"};
  }
  if (checks) {
    context.set_verify_mode(asio::ssl::verify_peer | asio::ssl::verify_fail_if_no_peer_cert);
    context.load_verify_file(files.authority, error);
    if (error) return wrong(files.authority, "authority");
  }
  if (files.certificate.empty()) return made;
  context.use_certificate_chain_file(files.certificate, error);
  if (error) return wrong(files.certificate, "certificate");
  context.use_private_key_file(files.key, asio::ssl::context::pem, error);
  if (error) return wrong(files.key, "key");
  return made;
}

std::shared_ptr<tls_context> adopt_tls_context(ssl_ctx_st* native) {
  return std::make_shared<tls_context>(tls_context{asio::ssl::context(native)});
}

class byte_stream::layer {
 public:
  virtual ~layer() = default;
  virtual beast::tcp_stream& tcp() = 0;
  virtual void read(asio::mutable_buffer into, count_callback done) = 0;
  virtual void write(const pieces& from, count_callback done) = 0;
  virtual void shake_hands(const std::string& server, callback done) = 0;
  virtual void shut_down(beast::role_type role, callback done) = 0;
};

class byte_stream::plain_layer final : public layer {
 public:
  explicit plain_layer(tcp::socket socket) : stream_(std::move(socket)) {}
  beast::tcp_stream& tcp() override { return stream_; }
  void read(asio::mutable_buffer into, count_callback done) override {
    stream_.async_read_some(into, std::move(done));
  }
  void write(const pieces& from, count_callback done) override {
    stream_.async_write_some(from, std::move(done));
  }
  void shake_hands(const std::string& /*server*/, callback done) override { done({}); }
  void shut_down(beast::role_type role, callback done) override {
    beast::async_teardown(role, stream_, std::move(done));
  }

 private:
  beast::tcp_stream stream_;
};

class byte_stream::tls_layer final : public layer {
 public:
  tls_layer(tcp::socket socket, std::shared_ptr<tls_context> context)
      : context_(std::move(context)),
        stream_(std::make_shared<tls_stream>(std::move(socket), context_->real.native_handle())) {}
  /// A write of OpenSSL's own may be pending, and keeps the stream alive.
  ~tls_layer() override { stream_->tcp().close(); }
  beast::tcp_stream& tcp() override { return stream_->tcp(); }
  void read(asio::mutable_buffer into, count_callback done) override {
    stream_->read(into, std::move(done));
  }
  void write(const pieces& from, count_callback done) override {
    stream_->write(from, std::move(done));
  }
  void shake_hands(const std::string& server, callback done) override {
    stream_->handshake(server, std::move(done));
  }
  void shut_down(beast::role_type /*role*/, callback done) override {
    stream_->shutdown(std::move(done));
  }

 private:
  std::shared_ptr<tls_context> context_;
  std::shared_ptr<tls_stream> stream_;
};

byte_stream::byte_stream(tcp::socket socket, const std::shared_ptr<tls_context>& tls) {
  if (tls) {
    layer_ = std::make_unique<tls_layer>(std::move(socket), tls);
  } else {
    layer_ = std::make_unique<plain_layer>(std::move(socket));
  }
}
byte_stream::byte_stream(byte_stream&&) noexcept = default;
byte_stream::~byte_stream() = default;

byte_stream::executor_type byte_stream::get_executor() noexcept {
  return layer_->tcp().get_executor();
}
byte_stream::tcp::socket& byte_stream::socket() {
  return layer_->tcp().socket();
}
void byte_stream::expires_after(messages::duration time) {
  layer_->tcp().expires_after(time);
}
void byte_stream::expires_never() {
  layer_->tcp().expires_never();
}
void byte_stream::close() {
  layer_->tcp().close();
}

void byte_stream::connect(const tcp::resolver::results_type& to, callback done) {
  layer_->tcp().async_connect(to, [this, done = std::move(done)](error_code error, const auto&) {
    error_code ignored;
    if (!error) socket().set_option(tcp::no_delay(true), ignored);
    done(error);
  });
}
void byte_stream::shake_hands_with(const std::string& server, callback done) {
  layer_->shake_hands(server, std::move(done));
}
void byte_stream::shake_hands_as_server(callback done) {
  layer_->shake_hands("", std::move(done));
}
void byte_stream::shut_down(beast::role_type role, callback done) {
  layer_->shut_down(role, std::move(done));
}
void byte_stream::read(asio::mutable_buffer into, count_callback done) {
  layer_->read(into, std::move(done));
}
void byte_stream::write(const pieces& from, count_callback done) {
  layer_->write(from, std::move(done));
}

}  // namespace starling::transports
