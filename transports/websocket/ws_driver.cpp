#include "transports/websocket/ws_driver.hpp"

#include "transports/ip/accepting_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/write.hpp>

#include "transports/channel/traits.hpp"
#include "transports/http/async/client_driver.hpp"
#include "transports/http/client_driver.hpp"
#include "transports/websocket/ws_session_driver.hpp"

namespace starling::transports {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
namespace websocket = beast::websocket;
using asio::ip::tcp;
using boost::system::error_code;
using shared_tls = std::shared_ptr<tls_context>;  ///< Null: plain.
using messages::failure;
using messages::result;

constexpr std::uint64_t request_max = 8192;  ///< Bytes of the HTTP request.

channel_traits traits_with(const shared_tls& tls, const channel_options& options) {
  return traits_of(tls ? channel_kind::wss : channel_kind::ws, options);
}

std::string host_and_port(const endpoint& at) {
  const bool brackets = at.host.find(':') != std::string::npos;
  return (brackets ? "[" + at.host + "]" : at.host) + ":" + std::to_string(at.port);
}

/// The handshakes of the side that connects.
class connecting final : public std::enable_shared_from_this<connecting> {
 public:
  connecting(std::shared_ptr<ws_session> of, endpoint to, const shared_tls& tls)
      : session_(std::move(of)),
        to_(std::move(to)),
        resolver_(io_thread()),
        stream_(std::make_unique<ws_stream>(tcp::socket(io_thread()), tls)) {}

  void begin(const http_target& target, messages::duration connect_max) {
    session_->expect_opening(static_cast<bool>(target.proxy));
    session_->on_end = [weak = weak_from_this()] {
      if (const auto me = weak.lock(); me && me->stream_) me->stream_->next_layer().close();
    };
    if (target.proxy) return tunnel(target, connect_max);
    resolver_.async_resolve(
        to_.host, std::to_string(to_.port),
        [me = shared_from_this()](error_code error, const tcp::resolver::results_type& found) {
          if (me->failed(error)) return;
          me->stream_->next_layer().connect(found, [me](error_code e) {
            if (!me->failed(e)) me->connected();
          });
        });
  }

 private:
  void tunnel(const http_target& target, messages::duration connect_max) {
    const auto client =
        std::make_shared<async_http_client>(io_thread(), target, connect_max, http_limits{});
    client->connect([me = shared_from_this(), client](const std::string& error) {
      if (!error.empty()) return me->session_->end("through the proxy: " + error);
      if (me->session_->gone()) return;
      me->stream_ = std::make_unique<ws_stream>(client->stream().release());
      me->shake();
    });
  }

  void connected() {
    stream_->next_layer().shake_hands_with(to_.host, [me = shared_from_this()](error_code error) {
      if (!me->failed(error)) me->shake();
    });
  }
  void shake() {
    // With the handler's type erased, ws_upgrade_driver shares this instance of Beast's code.
    const byte_stream::callback done = [me = shared_from_this()](error_code error) {
      if (me->failed(error)) return;
      me->session_->on_end = {};
      me->session_->start(std::move(me->stream_));
    };
    stream_->async_handshake(host_and_port(to_), to_.path, done);
  }
  bool failed(error_code error) {
    if (error) session_->end(error.message());
    return error || session_->gone();
  }

  std::shared_ptr<ws_session> session_;
  endpoint to_;
  tcp::resolver resolver_;
  std::unique_ptr<ws_stream> stream_;
};

/// Accepts connections and leads them through their handshakes.
class ws_host final : public accepting<ws_host, tcp> {
 public:
  ws_host(tcp::acceptor socket, endpoint at, accept_callback accept, shared_tls tls,
          const channel_options& options)
      : accepting(std::move(socket), std::move(accept)),
        at_(std::move(at)),
        tls_(std::move(tls)),
        options_(options) {}

  void greet(tcp::socket peer);

 private:
  /// A connection whose handshake is not done.
  struct guest {
    std::unique_ptr<ws_stream> stream;
    beast::flat_buffer buffer{request_max};
    http::request_parser<http::empty_body> parser;
    http::response<http::empty_body> answer;
    std::shared_ptr<void> counted;
  };
  using shared_guest = std::shared_ptr<guest>;

  void read_request(const shared_guest& g);
  void take_request(const shared_guest& g);
  void open(const shared_guest& g);
  void refuse() { ++gate.refused; }

  endpoint at_;
  shared_tls tls_;
  channel_options options_;
  std::size_t channels_ = 0;  ///< With those that are not open yet.
};

void ws_host::greet(tcp::socket peer) {
  if (channels_ >= options_.channels_max) return refuse();
  error_code ignored;
  peer.set_option(tcp::no_delay(true), ignored);
  auto g = std::make_shared<guest>();
  ++channels_;
  g->counted =
      std::shared_ptr<void>(nullptr, [me = shared_from_this()](void*) { --me->channels_; });
  g->stream = std::make_unique<ws_stream>(std::move(peer), tls_);
  g->stream->next_layer().expires_after(options_.connect_max);
  g->stream->next_layer().shake_hands_as_server([me = shared_from_this(), g](error_code error) {
    if (error && me->options_.on_tls_failure) me->options_.on_tls_failure(error.message());
    if (error) return me->refuse();
    me->read_request(g);
  });
}

void ws_host::read_request(const shared_guest& g) {
  g->parser.header_limit(request_max);
  http::async_read_header(g->stream->next_layer(), g->buffer, g->parser,
                          [me = shared_from_this(), g](error_code error, std::size_t) {
                            if (error) return me->refuse();
                            me->take_request(g);
                          });
}

void ws_host::take_request(const shared_guest& g) {
  const auto& request = g->parser.get();
  const bool upgrade = websocket::is_upgrade(request);
  if (upgrade && request.target() == at_.path) {
    byte_stream::callback done = [me = shared_from_this(), g](error_code error) {
      if (error) return me->refuse();
      me->open(g);
    };
    return g->stream->async_accept(request, std::move(done));
  }
  refuse();
  g->answer = {upgrade ? http::status::not_found : http::status::upgrade_required,
               request.version()};
  if (upgrade) {
    g->answer.set(http::field::connection, "close");
  } else {  // RFC 9110, 15.5.22: to what
    g->answer.set(http::field::upgrade, "websocket");
    g->answer.set(http::field::connection, "Upgrade, close");
    g->answer.set(http::field::sec_websocket_version, "13");
  }
  g->answer.prepare_payload();
  http::async_write(g->stream->next_layer(), g->answer, [g](error_code, std::size_t) {});
}

void ws_host::open(const shared_guest& g) {
  g->stream->next_layer().expires_never();
  auto made = std::make_shared<ws_session>(traits_with(tls_, options_), options_);
  made->on_end = [counted = g->counted] {};
  if (!gate.accept(made)) return;
  made->start(std::move(g->stream));
}

}  // namespace

result<std::unique_ptr<channel>, std::string> open_ws(const endpoint& to, channel_events events,
                                                      const channel_options& options) {
  shared_tls tls;
  if (to.kind == channel_kind::wss) {
    auto read = make_tls_context(options.tls, false);
    if (!read) return failure<std::string>{read.error()};
    tls = *std::move(read);
  }
  http_target target;
  try {
    target.url = parse_http_url((tls ? "https://" : "http://") + host_and_port(to));
    target.proxy = proxy_from_environment(target.url);
    target.tls = tls;
  } catch (const std::runtime_error& error) {
    return failure<std::string>{error.what()};
  }
  auto made = std::make_shared<ws_session>(traits_with(tls, options), options);
  made->tell(std::move(events));
  asio::post(io_thread(), [made, to, target, limit = options.connect_max] {
    std::make_shared<connecting>(made, to, target.tls)->begin(target, limit);
  });
  return make_channel(std::move(made));
}

result<std::unique_ptr<listener>, std::string> listen_ws(const endpoint& at, accept_callback accept,
                                                         const channel_options& options) {
  shared_tls tls;
  if (at.kind == channel_kind::wss) {
    auto read = make_tls_context(options.tls, true);
    if (!read) return failure<std::string>{read.error()};
    tls = *std::move(read);
  }
  const auto address = listening_address(at);
  if (!address) return failure<std::string>{address.error()};
  auto socket = listen_on<tcp>({*address, at.port}, at);
  if (!socket) return failure<std::string>{std::move(socket).error()};
  auto real = at;
  real.port = socket->local_endpoint().port();
  auto made = std::make_shared<ws_host>(*std::move(socket), real, std::move(accept), std::move(tls),
                                        options);
  asio::post(io_thread(), [made] { made->accept(); });
  return make_listener(std::move(made), to_string(real));
}

}  // namespace starling::transports
