#include "transports/http/channel/dialer_driver.hpp"

#include "transports/http/channel/polling_client_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>

#include <algorithm>

#include "messages/text/hexadecimal.hpp"
#include "messages/text/printable.hpp"
#include "transports/http/client_driver.hpp"
#include "transports/websocket/ws_upgrade_driver.hpp"

namespace starling::transports {

struct channel_dialer::state {
  dial_options options;
  http_target target;
  std::recursive_mutex mutex{};  ///< Is held during a callback, so that the destructor waits.
  bool destroyed = false;

  void call_back(const std::function<void()>& callback) {
    const std::scoped_lock lock(mutex);
    if (!destroyed) callback();
  }
};

namespace {

/// These come from a server that is not ready or does not know the client, however it connects.
bool rules_out_polling(int status) {
  return status == 401 || status == 429 || (status >= 502 && status <= 504);
}

bool is_session_id(const std::string& text) {
  return messages::is_lowercase_hex(text, 32);
}

/// One attempt: WebSocket, and then polling. It lives on `io_thread`, and each step has a deadline.
class dial_attempt : public std::enable_shared_from_this<dial_attempt> {
 public:
  dial_attempt(std::shared_ptr<channel_dialer::state> dialer, accept_callback opened,
               std::function<void(dial_failure)> failed)
      : dialer_(std::move(dialer)), opened_(std::move(opened)), failed_(std::move(failed)) {}

  void start() {
    if (!options().websocket) return open_polling("");
    if (const auto missing = why_no_websocket(); !missing.empty()) return open_polling(missing);
    client_ = make_client();
    client_->connect([self = shared_from_this()](const std::string& error) {
      const auto& target = self->dialer_->target;
      if (error.empty()) return self->upgrade();
      // Proxies often allow tunnels only to port 443, but forward plain requests.
      if (target.proxy && !target.tls) return self->open_polling(error);
      self->fail({.reason = error});
    });
  }

 private:
  [[nodiscard]] const dial_options& options() const { return dialer_->options; }

  [[nodiscard]] std::shared_ptr<async_http_client> make_client() const {
    const auto& limits = options().channel;
    return std::make_shared<async_http_client>(
        io_thread(), dialer_->target, limits.connect_max,
        http_limits{limits.silence_max, false, batch_bytes_max});
  }

  void upgrade() {
    const auto& url = dialer_->target.url;
    const auto self = shared_from_this();
    modules().request_upgrade(
        client_->stream().release(),
        {url.address(), url.prefix + options().path, client_->with_found_token(options().fields)},
        options().channel, [self](const ws_link& link) { self->hand_over(link.open); },
        [self](const ws_refusal& refusal) { self->refused(refusal); });
    client_.reset();
  }

  void refused(const ws_refusal& refusal) {
    if (refusal.status == 0) return open_polling(refusal.error);
    auto reason = describe_refusal(refusal.status, refusal.body);
    if (rules_out_polling(refusal.status)) return fail({refusal.status, refusal.body, reason});
    open_polling(std::move(reason));
  }

  void open_polling(std::string why) {
    fallback_reason_ = std::move(why);
    client_ = make_client();
    client_->send({"POST", options().path, options().fields},
                  [self = shared_from_this()](const auto& response) {
                    if (!response) return self->fail({.reason = response.error()});
                    self->start_polling(*response);
                  });
  }

  void start_polling(const http_response& response) {
    if (response.status / 100 != 2)
      return fail(
          {response.status, response.body, describe_refusal(response.status, response.body)});
    if (!is_session_id(response.body)) {
      return fail({response.status, response.body,
                   "the answer is not that of a Starling server; check the URL and its path"});
    }
    if (!fallback_reason_.empty()) dialer_->call_back([this] { report_fallback(); });
    const auto made = std::make_shared<polling_client_session>(
        polling_client_session::connections{std::move(client_), make_client()},
        http_request{"", options().path + '/' + response.body, options().fields},
        options().channel);
    hand_over(made);
    made->start();
  }

  void report_fallback() {
    if (const auto report = std::exchange(dialer_->options.on_fallback, nullptr)) {
      report("no WebSocket to " + options().url + " (" + fallback_reason_ +
             "); using HTTP polling, which is slower");
    }
  }

  /// If the dialer is gone, the handle is dropped, which closes the channel.
  void hand_over(const std::shared_ptr<session>& open) {
    auto handle = make_channel(open);
    dialer_->call_back([&] { open->tell(opened_(std::move(handle))); });
  }

  void fail(dial_failure failure) {
    dialer_->call_back([&] { failed_(std::move(failure)); });
  }

  std::shared_ptr<channel_dialer::state> dialer_;
  accept_callback opened_;
  std::function<void(dial_failure)> failed_;
  std::shared_ptr<async_http_client> client_;
  std::string fallback_reason_;
};

}  // namespace

channel_dialer::channel_dialer(dial_options options) {
  constexpr std::size_t field_bytes_max = 4096;
  for (const auto& [name, value] : options.fields) {
    const auto line = name + value;
    const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
    if (line.size() <= field_bytes_max && std::ranges::none_of(line, is_control)) continue;
    throw std::runtime_error("the header field '" + messages::printable(name) +
                             "' must have at most 4,096 bytes and no control characters");
  }
  auto target = make_http_target(options.url, options.authority);
  target.finds_token = options.finds_token && !target.proxy;
  state_.reset(new state{std::move(options), std::move(target)});
}

channel_dialer::~channel_dialer() {
  const std::scoped_lock lock(state_->mutex);
  state_->destroyed = true;
}

void channel_dialer::dial(accept_callback opened, std::function<void(dial_failure)> failed) {
  auto attempt = std::make_shared<dial_attempt>(state_, std::move(opened), std::move(failed));
  boost::asio::post(io_thread(), [attempt = std::move(attempt)] { attempt->start(); });
}

}  // namespace starling::transports
