#include "transports/ip/tls_stream_driver.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>

namespace starling::transports {

namespace {

constexpr std::size_t tls_record_bytes = 16 << 10;
/// Of one read or write. It bounds what waits in `unsent_`.
constexpr std::size_t tls_transfer_bytes_max = 4 * tls_record_bytes;

byte_stream::count_callback ignoring_count(byte_stream::callback done) {
  return [done = std::move(done)](byte_stream::error_code error, std::size_t) { done(error); };
}

}  // namespace

tls_stream::tls_stream(byte_stream::tcp::socket socket, SSL_CTX* context)
    : tcp_(std::move(socket)), ssl_(SSL_new(context), SSL_free) {
  BIO* bio = ssl_ ? BIO_new(socket_method()) : nullptr;
  if (bio == nullptr) throw std::bad_alloc();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(ssl_.get(), bio, bio);
  SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
  SSL_set_read_ahead(ssl_.get(), 1);
  SSL_set_options(ssl_.get(), SSL_OP_NO_RENEGOTIATION);  // so a write never waits for input
}

const BIO_METHOD* tls_stream::socket_method() {
  static const BIO_METHOD* const method = [] {
    BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "tls_stream");
    if (made == nullptr) throw std::bad_alloc();
    BIO_meth_set_read(made, [](BIO* bio, char* into, int size) {
      return static_cast<tls_stream*>(BIO_get_data(bio))
          ->receive(bio, into, static_cast<std::size_t>(size));
    });
    BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
      return static_cast<tls_stream*>(BIO_get_data(bio))
          ->send(bytes, static_cast<std::size_t>(size));
    });
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) -> long {
      return command == BIO_CTRL_FLUSH ? 1 : 0;
    });
    return made;
  }();
  return method;
}

/// The end of the stream is left for the read that waits to find.
int tls_stream::receive(BIO* bio, char* into, std::size_t size) {
  BIO_clear_retry_flags(bio);
  if (unread_.size() > 0) {
    const auto count = boost::asio::buffer_copy(boost::asio::buffer(into, size), unread_);
    unread_ += count;
    return static_cast<int>(count);
  }
  if (!drained_) {
    const auto count = ::recv(tcp_.socket().native_handle(), into, size, MSG_DONTWAIT);
    drained_ = count < static_cast<ssize_t>(size);
    if (count > 0) return static_cast<int>(count);
    if (count < 0 && errno != EAGAIN) read_error_ = {errno, boost::system::system_category()};
  }
  BIO_set_retry_read(bio);
  return -1;
}

/// Takes everything, so OpenSSL never has to repeat a write.
int tls_stream::send(const char* bytes, std::size_t size) {
  ssize_t sent = 0;
  if (unsent_.empty() && flushing_.empty() && !write_error_) {
    sent = ::send(tcp_.socket().native_handle(), bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent < 0 && errno != EAGAIN) write_error_ = {errno, boost::system::system_category()};
  }
  if (!write_error_) unsent_.append(bytes + std::max<ssize_t>(sent, 0), bytes + size);
  return static_cast<int>(size);
}

bool tls_stream::expect_server(const std::string& server) {
  error_code is_name;
  boost::asio::ip::make_address(server, is_name);
  if (!is_name)
    return X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl_.get()), server.c_str()) == 1;
  // RFC 6066, 3: the server is told the name that it is looked for by, and never an address.
  SSL_set_tlsext_host_name(ssl_.get(), server.c_str());
  return X509_VERIFY_PARAM_set1_host(SSL_get0_param(ssl_.get()), server.data(), server.size()) == 1;
}

void tls_stream::handshake(const std::string& server, byte_stream::callback done) {
  if (server.empty())
    return run([this] { return SSL_accept(ssl_.get()); }, ignoring_count(std::move(done)));
  if (!expect_server(server))
    return complete(boost::asio::error::invalid_argument, 0, ignoring_count(std::move(done)));
  run([this] { return SSL_connect(ssl_.get()); }, ignoring_count(std::move(done)));
}

void tls_stream::read(boost::asio::mutable_buffer into, count_callback done) {
  if (into.size() == 0) return complete({}, 0, std::move(done));
  const auto size = static_cast<int>(std::min(into.size(), tls_transfer_bytes_max));
  run([this, into, size] { return SSL_read(ssl_.get(), into.data(), size); }, std::move(done));
}

void tls_stream::write(const byte_stream::pieces& from, count_callback done) {
  std::array<char, tls_record_bytes> joined;  // a header and its payload share one record
  auto part = boost::asio::buffer(from.front(), tls_transfer_bytes_max);
  if (part.size() < joined.size())
    part =
        boost::asio::buffer(std::as_const(joined), buffer_copy(boost::asio::buffer(joined), from));
  if (part.size() == 0) return complete({}, 0, std::move(done));
  ERR_clear_error();
  const int result = SSL_write(ssl_.get(), part.data(), static_cast<int>(part.size()));
  if (result <= 0) return complete(error_of(SSL_get_error(ssl_.get(), result)), 0, std::move(done));
  complete_when_sent(part.size(), std::move(done));
}

void tls_stream::shutdown(byte_stream::callback done) {
  const auto exchange_alerts = [this] {
    const int result = SSL_shutdown(ssl_.get());
    return result == 0 ? SSL_shutdown(ssl_.get()) : result;
  };
  run(exchange_alerts, [this, done = std::move(done)](error_code error, std::size_t) {
    if (error) return done(error);
    complete_when_sent(0, ignoring_count(done));
  });
}

void tls_stream::run(operation call, count_callback done) {
  ERR_clear_error();
  const int result = call();
  const int reason = SSL_get_error(ssl_.get(), result);
  const auto error = error_of(reason);
  flush();
  if (result > 0) return complete({}, static_cast<std::size_t>(result), std::move(done));
  if (reason != SSL_ERROR_WANT_READ || read_error_) return complete(error, 0, std::move(done));
  tcp_.async_read_some(boost::asio::buffer(input_),
                       [self = shared_from_this(), call = std::move(call), done = std::move(done)](
                           error_code failure, std::size_t count) mutable {
                         self->read_error_ = failure;
                         self->unread_ = boost::asio::buffer(self->input_, count);
                         self->drained_ = count < self->input_.size();
                         self->run(std::move(call), std::move(done));
                       });
}

tls_stream::error_code tls_stream::error_of(int reason) const {
  namespace error = boost::asio::error;
  if (reason == SSL_ERROR_ZERO_RETURN) return error::eof;
  if (reason == SSL_ERROR_SSL && ERR_peek_error() != 0)
    return {static_cast<int>(ERR_get_error()), error::get_ssl_category()};
  if (read_error_ && read_error_ != error::eof) return read_error_;
  return boost::asio::ssl::error::stream_truncated;
}

void tls_stream::complete(error_code error, std::size_t count, count_callback done) {
  boost::asio::post(tcp_.get_executor(),
                    [error, count, done = std::move(done)] { done(error, count); });
}

void tls_stream::complete_when_sent(std::size_t count, count_callback done) {
  flush();
  if (flushing_.empty()) return complete(write_error_, write_error_ ? 0 : count, std::move(done));
  after_flush_.lock()->emplace_back(
      [count, done = std::move(done)](error_code error) { done(error, error ? 0 : count); });
}

void tls_stream::flush() {
  if (!flushing_.empty() || unsent_.empty()) return;
  flushing_.swap(unsent_);
  auto waiting = after_flush_.lock();
  if (!waiting) waiting = std::make_shared<callbacks>();
  after_flush_ = waiting;
  boost::asio::async_write(tcp_, boost::asio::buffer(flushing_),
                           [self = shared_from_this(), waiting](error_code error, std::size_t) {
                             std::string().swap(self->flushing_);  // `clear` would keep the memory
                             self->write_error_ = error;
                             if (error) self->unsent_.clear();
                             self->flush();
                             if (!self->flushing_.empty()) return;
                             for (const auto& done : std::exchange(*waiting, {})) done(error);
                           });
}

}  // namespace starling::transports
