#pragma once

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core/role.hpp>

#include <array>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "messages/types/result.hpp"
#include "messages/types/time.hpp"
#include "transports/channel/channel_options.hpp"

struct ssl_ctx_st;

namespace starling::transports {

struct tls_context;  ///< What a side of TLS has read from its files.

/// Certificates are checked on both sides unless `mutual` is off; then on the client's alone.
/// Errors: of a file that is missing or wrong.
messages::result<std::shared_ptr<tls_context>, std::string> make_tls_context(const tls_files& files,
                                                                             bool server);
/// Takes ownership of an OpenSSL context.
std::shared_ptr<tls_context> adopt_tls_context(ssl_ctx_st* native);

/// A TCP connection, plain or through TLS, as one type, so that Beast's code over it is compiled
/// once: an AsyncStream. Used on the I/O thread.
class byte_stream {
 public:
  using tcp = boost::asio::ip::tcp;
  using error_code = boost::system::error_code;
  using executor_type = boost::asio::any_io_executor;
  using callback = std::function<void(error_code)>;
  using count_callback = std::function<void(error_code, std::size_t)>;
  using pieces = std::array<boost::asio::const_buffer, 4>;

  /// Through TLS unless `tls` is null.
  byte_stream(tcp::socket socket, const std::shared_ptr<tls_context>& tls);
  byte_stream(byte_stream&&) noexcept;
  ~byte_stream();

  executor_type get_executor() noexcept;
  tcp::socket& socket();
  /// What is not done in this time fails.
  void expires_after(messages::duration time);
  void expires_never();
  void close();
  void connect(const tcp::resolver::results_type& to, callback done);
  /// TLS's, and nothing on a plain connection. A client names the server and checks the name.
  void shake_hands_with(const std::string& server, callback done);
  void shake_hands_as_server(callback done);
  void shut_down(boost::beast::role_type role, callback done);

  template <class Buffers, class Handler>
  auto async_read_some(const Buffers& into, Handler&& handler) {
    return boost::asio::async_initiate<Handler, void(error_code, std::size_t)>(
        [this](auto&& done, const Buffers& buffers) {
          read(first_of(buffers), shared<count_callback>(std::forward<decltype(done)>(done)));
        },
        handler, into);
  }
  template <class Buffers, class Handler>
  auto async_write_some(const Buffers& from, Handler&& handler) {
    return boost::asio::async_initiate<Handler, void(error_code, std::size_t)>(
        [this](auto&& done, const Buffers& buffers) {
          write(pieces_of(buffers), shared<count_callback>(std::forward<decltype(done)>(done)));
        },
        handler, from);
  }

  /// What Beast looks for when a WebSocket closes.
  template <class Handler>
  friend void async_teardown(boost::beast::role_type role, byte_stream& stream, Handler&& handler) {
    stream.shut_down(role, shared<callback>(std::forward<Handler>(handler)));
  }
  friend void beast_close_socket(byte_stream& stream) { stream.close(); }

 private:
  class layer;
  class plain_layer;
  class tls_layer;

  void read(boost::asio::mutable_buffer into, count_callback done);
  void write(const pieces& from, count_callback done);

  /// Handlers can be moved alone, and `std::function` wants a copy. A handler gives back what it
  /// holds before it runs.
  template <class Callback, class Handler>
  static Callback shared(Handler&& handler) {
    using real = std::decay_t<Handler>;
    return [held = std::make_shared<real>(std::forward<Handler>(handler))](auto... results) {
      real last(std::move(*held));
      last(results...);
    };
  }
  template <class Buffers>
  static boost::asio::mutable_buffer first_of(const Buffers& buffers) {
    const auto end = boost::asio::buffer_sequence_end(buffers);
    for (auto at = boost::asio::buffer_sequence_begin(buffers); at != end; ++at) {
      if (const boost::asio::mutable_buffer one(*at); one.size() > 0) return one;
    }
    return {};
  }
  template <class Buffers>
  static pieces pieces_of(const Buffers& buffers) {
    pieces found;
    std::size_t count = 0;
    const auto end = boost::asio::buffer_sequence_end(buffers);
    for (auto at = boost::asio::buffer_sequence_begin(buffers); at != end; ++at) {
      if (count == found.size()) break;  // the rest is the next write's
      if (const boost::asio::const_buffer one(*at); one.size() > 0) found[count++] = one;
    }
    return found;
  }

  std::unique_ptr<layer> layer_;
};

}  // namespace starling::transports
