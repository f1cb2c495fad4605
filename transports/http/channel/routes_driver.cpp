#include "transports/http/channel/routes_driver.hpp"

#include <sodium/randombytes.h>
#include <sodium/utils.h>

#include "transports/http/channel/polling_server_driver.hpp"
#include "transports/http/channel_host_driver.hpp"
#include "transports/websocket/ws_upgrade_driver.hpp"

namespace starling::transports {

namespace {

std::string random_session_id() {
  std::array<unsigned char, 16> bytes{};
  std::array<char, 2 * bytes.size() + 1> text{};
  randombytes_buf(bytes.data(), bytes.size());
  return sodium_bin2hex(text.data(), text.size(), bytes.data(), bytes.size());
}

/// The handlers of the routes. All of them run on the server's I/O thread.
class channel_acceptor {
 public:
  channel_acceptor(http_accept_callback accept, channel_options options)
      : accept_(std::move(accept)), options_(std::move(options)) {}

  http_response upgrade(const http_request& request) {
    if (const auto missing = why_no_websocket(); !missing.empty())
      throw http_error(501, "no_websocket", missing);
    if (!request.fields.contains("upgrade")) {
      throw http_error(426, "no_upgrade",
                       "the request has no Upgrade field; a proxy may have removed it",
                       "Upgrade: websocket\r\n");
    }
    const channel_origin origin{request.session->address, request.session->credential, false};
    return {.upgrade = [this, origin, &host = *request.session->channels,
                        fields = request.fields](http_upgrade taken) {
      modules().accept_upgrade(
          std::move(taken.stream), fields, options_,
          [this, origin, &host, slot = std::move(taken.slot)](const ws_link& link) {
            *link.on_end = [&host, slot, ended = link.open.get()] { host.forget(ended); };
            link.open->tell(accept_(host.adopt(link.open, link.end), origin));
          });
    }};
  }

  http_response open(const http_request& request) {
    if (sessions_.size() >= options_.channels_max) {
      throw http_error(503, "too_many",
                       "this server takes at most " + std::to_string(options_.channels_max) +
                           " polling sessions");
    }
    auto& host = *request.session->channels;
    const auto id = random_session_id();
    const auto ended = [this, &host, id] { host.forget(sessions_.extract(id).mapped().get()); };
    const auto made = std::make_shared<polling_server_session>(host.context(), options_, ended);
    sessions_[id] = made;
    made->start_ticking();
    auto handle = host.adopt(made, [made](std::string why) { made->end(std::move(why)); });
    made->tell(
        accept_(std::move(handle), {request.session->address, request.session->credential, true}));
    return {201, id, "text/plain"};
  }

  /// Returns a copy, since the session may end during the request.
  [[nodiscard]] std::shared_ptr<polling_server_session> find(const std::string& id) const {
    const auto found = sessions_.find(id);
    if (found == sessions_.end()) throw unknown_polling_session();
    return found->second;
  }

 private:
  http_accept_callback accept_;
  channel_options options_;
  std::map<std::string, std::shared_ptr<polling_server_session>> sessions_;
};

}  // namespace

std::vector<http_route> channel_routes(http_accept_callback accept,
                                       const channel_route_options& options) {
  const auto acceptor = std::make_shared<channel_acceptor>(std::move(accept), options.channel);
  const auto route = [&](const char* method, const char* suffix, std::size_t body_bytes_max,
                         decltype(http_route::handler) handler) {
    return http_route{method,
                      options.path + suffix,
                      std::move(handler),
                      options.access,
                      body_bytes_max,
                      {"channels", 0},
                      true};
  };
  using request = const http_request&;
  using text = const std::string&;
  return {route("GET", "", 0, [acceptor](request head, text) { return acceptor->upgrade(head); }),
          route("POST", "", 0, [acceptor](request head, text) { return acceptor->open(head); }),
          route("GET", "/*", 0,
                [acceptor](request head, text id) { return acceptor->find(id)->poll(head); }),
          route("POST", "/*", batch_bytes_max,
                [acceptor](request batch, text id) { return acceptor->find(id)->receive(batch); })};
}

}  // namespace starling::transports
