#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/network/calls/call_message.hpp"

namespace starling::actors {

/// Answers one request to a node. What it throws becomes the request's failure.
using call_handler = std::function<payload(std::uint32_t node, const payload& request)>;

/// One actor for each node of this process, in an actor system that runs nothing but their
/// handlers. Any thread but those of the handlers may use and destroy it.
class handler_actors {
 public:
  struct options {
    std::uint32_t first_node = 0;
    std::size_t nodes = 0;
    std::size_t threads = 1;  ///< Handlers that run at once.
    call_handler handler;
    std::function<void(call_message)> on_reply;  ///< Called on the handler's thread.
    /// Likewise, once an actor has failed outside its handler. Its requests get no reply.
    std::function<void(const std::string&)> on_failure;
  };

  explicit handler_actors(options with);
  /// Waits for the handlers that are running.
  ~handler_actors();

  /// `request.node` must be one of these nodes.
  void post(call_message request) const;

 private:
  struct running;
  std::unique_ptr<running> running_;
};

}  // namespace starling::actors
