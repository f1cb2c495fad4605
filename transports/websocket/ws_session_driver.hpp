#pragma once

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "transports/channel/session_driver.hpp"
#include "transports/ip/byte_stream_driver.hpp"

namespace starling::transports {

using ws_stream = boost::beast::websocket::stream<byte_stream, /*deflate*/ false>;

/// An open WebSocket as a session. Both sides ping, so that one that does not read is still heard.
/// Used on the thread of its executor, which must be that of its stream.
class ws_session final : public session {
 public:
  ws_session(const channel_traits& traits, const channel_options& options,
             const byte_stream::executor_type& executor = io_thread().get_executor())
      : session(traits, options), executor_(executor), timer_(executor), pulse_(executor) {}

  /// For the handshake; `start` has not been called.
  void expect_opening(bool through_proxy = false);
  [[nodiscard]] bool gone() const { return over(); }
  /// Takes over a stream whose handshake is done.
  void start(std::unique_ptr<ws_stream> stream);
  void end(std::string why);
  /// Called once, when it is over.
  std::function<void()> on_end;
  /// Of one read; 0 reads a whole message at once, and reserves its announced length.
  std::size_t read_bytes_max = 0;
  /// Whether its messages are text instead of binary. Set before `start`.
  bool text = false;

 private:
  using error_code = boost::system::error_code;
  using close_reason = boost::beast::websocket::close_reason;

  std::shared_ptr<ws_session> self() {
    return std::static_pointer_cast<ws_session>(shared_from_this());
  }
  void signal() override {
    boost::asio::post(executor_, [me = self()] { me->carry_out(me->take_wishes()); });
  }
  void carry_out(unsigned wishes);
  void on_control_frame(boost::beast::websocket::frame_type kind);
  void read();
  void take(error_code error);
  void write();
  void written(error_code error);
  void begin_to_close();
  void say_goodbye(close_reason reason, std::string why);
  void beat();
  [[nodiscard]] bool silent();
  std::string words_for(error_code error);
  bool nothing_waits() {
    const std::scoped_lock lock(mutex_);
    return queue_.empty();
  }

  const byte_stream::executor_type executor_;
  std::unique_ptr<ws_stream> stream_;
  boost::asio::steady_timer timer_;  ///< Of the handshake and of the close.
  boost::asio::steady_timer pulse_;
  std::vector<std::byte> incoming_;
  std::string goodbye_reason_;  ///< For `end`.
  messages::time_point heard_{};
  bool reading_ = false;
  bool writing_ = false;
  bool pinging_ = false;
  bool closing_ = false;
  bool goodbye_said_ = false;
};

}  // namespace starling::transports
