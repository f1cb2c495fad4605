#include "transports/websocket/ws_upgrade_driver.hpp"

#include "transports/channel/registry.hpp"
#include "transports/channel/traits.hpp"
#include "transports/websocket/ws_driver.hpp"
#include "transports/websocket/ws_session_driver.hpp"

namespace starling::transports {

namespace {

/// A client masks into this buffer, and makes one system call for each time that it is full.
constexpr std::size_t masking_buffer_bytes = 128 << 10;
/// A stranger's announced length reserves no more than this ahead of the bytes that arrive.
constexpr std::size_t upgraded_read_bytes_max = 128 << 10;

struct upgrade_in_progress {
  std::unique_ptr<ws_stream> stream;
  channel_options options;
  ws_link_callback opened;
  boost::beast::websocket::response_type response{};

  upgrade_in_progress(byte_stream below, channel_options limits, ws_link_callback callback)
      : stream(std::make_unique<ws_stream>(std::move(below))),
        options(std::move(limits)),
        opened(std::move(callback)) {
    stream->next_layer().expires_after(options.connect_max);
  }

  void finish() {
    stream->next_layer().expires_never();
    const auto made = std::make_shared<ws_session>(traits_of(channel_kind::ws, options), options,
                                                   stream->get_executor());
    made->read_bytes_max = upgraded_read_bytes_max;
    opened(
        {made, [made](std::string why) { made->end(std::move(why)); }, &made->on_end, &made->text});
    made->start(std::move(stream));
  }
};

}  // namespace

void accept_upgrade(byte_stream stream, const header_fields& fields, const channel_options& options,
                    ws_link_callback opened) {
  namespace http = boost::beast::http;
  http::request<http::empty_body> request{http::verb::get, "/", 11};
  for (const auto& [name, value] : fields) request.set(name, value);
  auto upgrade =
      std::make_shared<upgrade_in_progress>(std::move(stream), options, std::move(opened));
  upgrade->stream->async_accept(request, byte_stream::callback([upgrade](auto error) {
                                  if (!error) upgrade->finish();
                                }));
}

void request_upgrade(byte_stream stream, const ws_request& request, const channel_options& options,
                     ws_link_callback opened, std::function<void(const ws_refusal&)> refused) {
  namespace websocket = boost::beast::websocket;
  auto upgrade =
      std::make_shared<upgrade_in_progress>(std::move(stream), options, std::move(opened));
  upgrade->stream->write_buffer_bytes(masking_buffer_bytes);
  upgrade->stream->set_option(
      websocket::stream_base::decorator([fields = request.fields](websocket::request_type& head) {
        for (const auto& [name, value] : fields) head.set(name, value);
      }));
  const byte_stream::callback done = [upgrade, refused = std::move(refused)](auto error) {
    if (!error) return upgrade->finish();
    if (error != websocket::error::upgrade_declined) return refused({.error = error.message()});
    refused({static_cast<int>(upgrade->response.result_int()), upgrade->response.body()});
  };
  upgrade->stream->async_handshake(upgrade->response, request.host, request.path, done);
}

void register_websocket(registry& into) {
  into.open_ws = open_ws;
  into.listen_ws = listen_ws;
  into.accept_upgrade = accept_upgrade;
  into.request_upgrade = request_upgrade;
}

}  // namespace starling::transports
