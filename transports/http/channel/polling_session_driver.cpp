#include "transports/http/channel/polling_session_driver.hpp"

#include <boost/asio/post.hpp>

#include "messages/text/printable.hpp"
#include "transports/channel/traits.hpp"
#include "transports/http/wire_format.hpp"

namespace starling::transports {

namespace {

/// Finds the "message" of {"error": …, "message": …} without a JSON parser; it is only shown.
std::string message_of_error(const std::string& body) {
  constexpr std::string_view key = "\"message\"";
  const auto at = body.find(key);
  const auto quote = at == body.npos ? at : body.find('"', at + key.size());
  if (quote == body.npos) return "";
  std::string message;
  for (auto i = quote + 1; i < body.size() && body[i] != '"'; ++i) {
    if (body[i] == '\\' && i + 1 < body.size()) ++i;
    message += body[i];
  }
  return message;
}

}  // namespace

std::string describe_refusal(int status, const std::string& body) {
  constexpr std::size_t message_bytes_max = 300;
  auto sentence = "the server answers " + status_text(status);
  if (body.starts_with('<')) return sentence;  // a proxy's page only repeats the status
  const auto message =
      body.starts_with('{') ? message_of_error(body) : body.substr(0, body.find_first_of("\r\n"));
  if (message.empty()) return sentence;
  return sentence + ": " + messages::printable(message.substr(0, message_bytes_max));
}

polling_session::polling_session(boost::asio::io_context& context, const channel_options& options)
    : session(traits_of(channel_kind::wss, options), options),
      context_(context),
      ticker_(context),
      linger_(context),
      reader_(traits().frame_max) {}

void polling_session::end(std::string why) {
  if (over()) return;
  const auto alive = shared_from_this();
  ticker_.cancel();
  linger_.cancel();
  say_closed(std::move(why));
  on_end();
}

void polling_session::start_ticking() {
  if (over()) return;
  ticker_.expires_after(poll_interval());
  ticker_.async_wait([me = self<polling_session>()](boost::system::error_code stopped) {
    if (stopped || me->over()) return;
    me->tick();
    me->start_ticking();
  });
}

std::string polling_session::next_batch() {
  std::string batch;
  {
    const std::scoped_lock lock(mutex_);
    batch = writer_.next(queue_, closing_);
  }
  say_writable();
  return batch;
}

bool polling_session::deliver(std::string_view batch) {
  reader_.append(batch);
  while (!paused() && !over()) {
    std::vector<std::byte> frame;
    switch (reader_.next(frame)) {
      case batch_reader::found::nothing:
        return true;
      case batch_reader::found::frame:
        say_received(std::move(frame));
        break;
      case batch_reader::found::goodbye:
        end("");
        break;
      case batch_reader::found::too_long:
        count_refused();
        end("the other side sent a frame that is too long");
        break;
    }
  }
  return false;
}

void polling_session::signal() {
  boost::asio::post(context_, [me = self<polling_session>()] { me->carry_out(me->take_wishes()); });
}

void polling_session::carry_out(unsigned wishes) {
  if (over()) return;
  if ((wishes & (to_close | to_vanish)) != 0 && !std::exchange(closing_, true)) {
    linger_.expires_after(options_.linger_max);
    linger_.async_wait([me = self<polling_session>()](boost::system::error_code stopped) {
      if (!stopped) me->end("the other side did not take what was queued");
    });
  }
  proceed();
}

}  // namespace starling::transports
