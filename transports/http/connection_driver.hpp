#pragma once

#include "transports/http/local_tokens_driver.hpp"
#include "transports/http/stream_driver.hpp"  // first: Asio needs <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <list>
#include <thread>

#include "transports/http/channel_host_driver.hpp"
#include "transports/http/server_driver.hpp"
#include "transports/http/wire_format.hpp"

// The internals of http_server.

namespace starling::transports {

/// Threads that run what is posted to `context`. Work that is still queued at `stop` is dropped.
struct event_loop {
  struct stoppable_context : boost::asio::io_context {
    using io_context::shutdown;  ///< Destroys the handlers that are pending.
  };
  stoppable_context context;
  std::vector<std::jthread> threads;

  ~event_loop() { stop(); }
  void grow_to(std::size_t thread_count);
  void stop();
};

class http_connection;
using connection_list = std::list<std::shared_ptr<http_connection>>;

/// Belongs to the I/O thread. The pools are destroyed first, since their handlers use the rest.
struct http_server::state {
  options settings;
  std::shared_ptr<event_loop> io = std::make_shared<event_loop>();
  byte_stream::tcp::socket listener{io->context};
  std::optional<published_token> published{};
  boost::asio::steady_timer accept_pause{io->context};
  http_service service{};
  http_channel_host channels{std::shared_ptr<boost::asio::io_context>(io, &io->context)};
  connection_list connections{};          ///< The oldest first.
  connection_list channel_connections{};  ///< Those that have used a route with `carries_channel`.
  std::size_t body_bytes = 0;             ///< Of all requests in progress.
  std::map<std::string_view, event_loop> pools{};

  void accept();
  bool make_room();
};

/// Reads a request, runs its handler, writes the response, and begins again. One step is pending
/// at a time, so the pool's thread and the I/O thread never use the members concurrently.
class http_connection : public std::enable_shared_from_this<http_connection> {
 public:
  http_connection(byte_stream::tcp::socket socket, http_server::state& server);
  void start();
  void close();
  [[nodiscard]] bool is_evictable() const { return !protected_ && !in_handler_; }

 private:
  using task = std::function<http_response()>;
  /// A callback that takes the next step, or closes the connection after an error.
  byte_stream::callback then(void (http_connection::*step)());
  void next_request();
  void read_head();
  void read_body();
  void reserve_body(std::size_t bytes);
  void run(task work, void (http_connection::*step)(http_response));
  void respond(http_response response);
  void count_as_channel();
  void upgrade(const http_response& response);
  void leave_server();
  void defer(http_response response);
  void after_response();
  void send_event(http_response event);
  void pause_events();
  void drain();

  http_server::state& server_;
  connection_list::iterator position_;
  std::shared_ptr<void> channel_slot_;  ///< If it is set, it is among `channel_connections`.
  http_stream stream_;
  boost::asio::steady_timer timer_;
  http_session session_;
  std::optional<http_request_parser> parser_;
  http_request request_;
  const http_route* route_ = nullptr;
  boost::asio::io_context* pool_;  ///< Of the last route that had one.
  std::function<std::string()> events_;
  std::size_t reserved_bytes_ = 0;
  std::size_t drained_bytes_ = 0;
  messages::time_point drain_until_;
  bool protected_ = false;  ///< It has presented the token, or its single request is answered.
  bool in_handler_ = false;
  bool keep_alive_ = false;
  bool woken_ = false;
  bool closed_ = false;
};

}  // namespace starling::transports
