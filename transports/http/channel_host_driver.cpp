#include "transports/http/channel_host_driver.hpp"

namespace starling::transports {

std::shared_ptr<void> http_channel_host::reserve_slot() {
  if (static_cast<std::size_t>(slots_.use_count()) <= slots_max_) return slots_;
  throw http_error(
      503, "too_many",
      "this server takes at most " + std::to_string(slots_max_) +
          " lasting connections; its limit of open files (ulimit -n) may be the cause");
}

std::unique_ptr<channel> http_channel_host::adopt(const std::shared_ptr<session>& adopted,
                                                  std::function<void(std::string)> end) {
  // A session's timers and socket must be destroyed before their context.
  struct owner {
    std::shared_ptr<boost::asio::io_context> context;
    std::shared_ptr<session> kept;
  };
  ends_[adopted.get()] = std::move(end);
  return make_channel({std::make_shared<owner>(owner{context_, adopted}), adopted.get()});
}

void http_channel_host::close_all() {
  for (const auto& [ended, end] : std::exchange(ends_, {})) end("the server has stopped");
}

}  // namespace starling::transports
