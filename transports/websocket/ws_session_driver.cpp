#include "transports/websocket/ws_session_driver.hpp"

#include <chrono>

#include <netinet/tcp.h>
#include <sys/socket.h>

#include "transports/channel/now_driver.hpp"

namespace starling::transports {

void ws_session::expect_opening(bool through_proxy) {
  timer_.expires_after(options_.connect_max);
  timer_.async_wait([me = self(), through_proxy](error_code error) {
    const std::string way = through_proxy ? "through the proxy: " : "";
    if (!error) me->end(way + "the other side did not open in time");
  });
}

void ws_session::start(std::unique_ptr<ws_stream> stream) {
  if (over()) return;
  if (!closing_) timer_.cancel();
  stream_ = std::move(stream);
  stream_->binary(!text);
  stream_->auto_fragment(false);
  stream_->read_message_max(traits().frame_max.value);
  stream_->control_callback([this](auto kind, auto /*payload*/) { on_control_frame(kind); });
  heard_ = now();
  say_opened();
  beat();
  carry_out(take_wishes() | to_send | to_resume);
}

void ws_session::on_control_frame(boost::beast::websocket::frame_type kind) {
  heard_ = now();
  if (kind != boost::beast::websocket::frame_type::close || !goodbye_said_) return;
  // Both sides have closed. Beast 1.74 would now deadlock: its read waits for the lock that its
  // close holds, and the other way round.
  boost::asio::post(executor_, [me = self()] { me->end(me->goodbye_reason_); });
}

void ws_session::carry_out(unsigned wishes) {
  if (over()) return;
  if ((wishes & (to_close | to_vanish)) != 0) begin_to_close();
  if (!stream_ || over()) return;
  if ((wishes & to_send) != 0) write();
  if ((wishes & to_resume) != 0) {
    heard_ = now();
    read();
  }
}

void ws_session::read() {
  if (reading_ || paused() || over()) return;
  reading_ = true;
  auto into =
      std::make_shared<boost::asio::dynamic_vector_buffer<std::byte, std::allocator<std::byte>>>(
          boost::asio::dynamic_buffer(incoming_));
  auto on_read = [me = self(), into](error_code error, std::size_t) {
    me->reading_ = false;
    if (!me->over()) me->take(error);
  };
  if (read_bytes_max == 0) return stream_->async_read(*into, std::move(on_read));
  stream_->async_read_some(*into, read_bytes_max, std::move(on_read));
}

void ws_session::take(error_code error) {
  namespace websocket = boost::beast::websocket;
  if (error) {
    const bool too_long = error == websocket::error::message_too_big;
    if (too_long) count_refused();
    return end(goodbye_said_ ? "" : words_for(error));
  }
  heard_ = now();
  if (stream_->got_text() != text) {
    count_refused();
    if (text) {
      return say_goodbye({websocket::close_code::unknown_data, "text messages only"},
                         "the other side sent a binary message");
    }
    return say_goodbye({websocket::close_code::unknown_data, "binary messages only"},
                       "the other side sent text");
  }
  if (stream_->is_message_done()) say_received(std::exchange(incoming_, {}));
  read();
}

std::string ws_session::words_for(error_code error) {
  namespace websocket = boost::beast::websocket;
  if (error == websocket::error::message_too_big) {
    return "the other side sent a frame that is too long";
  }
  if (error != websocket::error::closed) return error.message();
  const auto& reason = stream_->reason();
  const bool in_order = reason.code == websocket::close_code::normal ||
                        reason.code == websocket::close_code::going_away ||
                        reason.code == websocket::close_code::none;
  if (in_order) return "";
  return "the other side closed with code " + std::to_string(reason.code) + " " +
         std::string(reason.reason.data(), reason.reason.size());
}

void ws_session::write() {
  if (writing_ || goodbye_said_ || over()) return;
  boost::asio::const_buffer buffer;
  bool empty = false;
  {
    const std::scoped_lock lock(mutex_);
    empty = queue_.empty();
    if (!empty) {
      const auto& frame = queue_.frames().front();
      buffer = boost::asio::const_buffer(frame.data(), frame.size());
    }
  }
  if (empty) {
    if (closing_) say_goodbye(boost::beast::websocket::close_code::normal, "");
    return;
  }
  writing_ = true;
  stream_->async_write(buffer, [me = self()](error_code error, std::size_t) {
    me->writing_ = false;
    if (!me->over()) me->written(error);
  });
}

void ws_session::written(error_code error) {
  // What the other side said last is found by reading.
  if (error && reading_ && error == boost::beast::websocket::error::closed) return;
  if (error) return end(goodbye_said_ ? "" : words_for(error));
  {
    const std::scoped_lock lock(mutex_);
    queue_.pop();
  }
  say_writable();
  write();
}

void ws_session::begin_to_close() {
  if (closing_) return;
  closing_ = true;
  if (!stream_ && nothing_waits()) return end("");
  timer_.expires_after(options_.linger_max);
  timer_.async_wait([me = self()](error_code error) {
    if (error) return;
    me->end(me->goodbye_said_ ? "" : "the other side did not take what was queued");
  });
  if (stream_) write();
}

void ws_session::say_goodbye(close_reason reason, std::string why) {
  if (goodbye_said_) return;
  goodbye_said_ = true;
  goodbye_reason_ = std::move(why);
  stream_->async_close(reason, [me = self()](error_code) { me->end(me->goodbye_reason_); });
}

/// Whether nothing at all has come for too long. On a slow link one message may take longer.
bool ws_session::silent() {
  if (!reading_ || now() - heard_ < options_.silence_max) return false;
  tcp_info about{};
  socklen_t size = sizeof about;
  const int socket = stream_->next_layer().socket().native_handle();
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &about, &size) != 0) return true;
  return std::chrono::milliseconds(about.tcpi_last_data_recv) >= options_.silence_max;
}

/// Pings, and closes when nothing has been heard for too long although it reads.
void ws_session::beat() {
  if (over()) return;
  if (silent()) return end("nothing was received in time");
  if (!pinging_ && !goodbye_said_) {
    pinging_ = true;
    stream_->async_ping({}, [me = self()](error_code) { me->pinging_ = false; });
  }
  pulse_.expires_after(options_.silence_max / 5);
  pulse_.async_wait([me = self()](error_code error) {
    if (!error) me->beat();
  });
}

void ws_session::end(std::string why) {
  if (over()) return;
  timer_.cancel();
  pulse_.cancel();
  if (stream_) stream_->next_layer().close();
  say_closed(std::move(why));
  if (on_end) std::exchange(on_end, {})();
}

}  // namespace starling::transports
