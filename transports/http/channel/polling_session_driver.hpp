#pragma once

#include "transports/ip/io_thread_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/steady_timer.hpp>

#include "transports/channel/session_driver.hpp"
#include "transports/http/channel/batches.hpp"
#include "transports/http/message.hpp"

namespace starling::transports {

inline constexpr const char* batch_media_type = "application/octet-stream";

/// A printable sentence with the status, and the message of a JSON error or a line of plain text.
std::string describe_refusal(int status, const std::string& body);

/// What both ends of a polling channel share. Used on the thread of its context.
///
/// Every request names its offset in the byte stream, so one that is repeated does no harm.
class polling_session : public session {
 public:
  polling_session(boost::asio::io_context& context, const channel_options& options);
  void end(std::string why);

 protected:
  /// There may be something to send, or frames can be received again.
  virtual void proceed() = 0;
  virtual void on_end() = 0;
  /// Is called every `poll_interval` after `start_ticking`.
  virtual void tick() = 0;

  template <class Derived>
  std::shared_ptr<Derived> self() {
    return std::static_pointer_cast<Derived>(shared_from_this());
  }
  /// How long a server holds a request: 20 s by default, a third of nginx's timeout.
  [[nodiscard]] messages::duration poll_interval() const { return options_.silence_max / 3; }
  void start_ticking();
  std::string next_batch();
  [[nodiscard]] bool said_goodbye() const { return writer_.finished(); }
  /// Hands the frames that are complete to the owner. Returns whether it can take another batch.
  bool deliver(std::string_view batch = {});

 private:
  void signal() override;
  void carry_out(unsigned wishes);

  boost::asio::io_context& context_;
  boost::asio::steady_timer ticker_;
  boost::asio::steady_timer linger_;
  batch_writer writer_;
  batch_reader reader_;
  bool closing_ = false;
};

}  // namespace starling::transports
