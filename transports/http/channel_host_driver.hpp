#pragma once

#include "transports/ip/byte_stream_driver.hpp"  // first: Asio needs <utility>

#include <map>

#include "transports/channel/session_driver.hpp"
#include "transports/http/message.hpp"

namespace starling::transports {

/// A connection that has left HTTP.
struct http_upgrade {
  byte_stream stream;
  std::shared_ptr<void> slot;  ///< It counts against the server's limit while this is kept.
};

/// What a server offers to channels, which outlive a request. Used on the server's I/O thread.
class http_channel_host {
 public:
  explicit http_channel_host(std::shared_ptr<boost::asio::io_context> context)
      : context_(std::move(context)) {}

  /// Any thread may call this one.
  [[nodiscard]] boost::asio::io_context& context() const { return *context_; }

  void limit_to(std::size_t slots_max) { slots_max_ = slots_max; }
  /// Counts one connection for as long as the result is kept. Throws: http_error.
  std::shared_ptr<void> reserve_slot();

  /// Returns the owner's handle of a session that runs on `context`. Unless `forget` is called
  /// first, `end` is called when the server is destroyed.
  std::unique_ptr<channel> adopt(const std::shared_ptr<session>& adopted,
                                 std::function<void(std::string why)> end);
  void forget(const session* ended) { ends_.erase(ended); }
  /// After the I/O thread has stopped.
  void close_all();

 private:
  std::shared_ptr<boost::asio::io_context> context_;
  std::shared_ptr<char> slots_ = std::make_shared<char>();  ///< Each slot is a copy.
  std::size_t slots_max_ = 0;
  std::map<const session*, std::function<void(std::string)>> ends_;
};

}  // namespace starling::transports
