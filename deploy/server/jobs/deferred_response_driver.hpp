#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <thread>

#include "actors/jobs/dispatcher/job_requests.hpp"
#include "deploy/server/api/web_json.hpp"

// Job routes run on the HTTP server's I/O thread, so they defer whatever takes time.

namespace starling::deploy {

/// A response that another thread provides. Copies share their state.
class deferred_response {
 public:
  explicit deferred_response(const http_request& request);

  /// Wakes the request, which then runs `finish` on the I/O thread. Call it once, on any thread.
  void resolve(std::function<http_response()> finish) const;
  /// What the route's handler returns.
  [[nodiscard]] http_response response() const;

 private:
  struct state {
    std::function<void()> wake;
    std::function<http_response()> finish;
    std::atomic<bool> resolved = false;  ///< Publishes `finish`.
  };
  std::shared_ptr<state> state_;
};

/// Calls `start` with a `job_reply<T>`, and responds with `finish(value)` or with its error.
template <class T = std::monostate, class Start, class Finish>
http_response on_reply(const http_request& request, Start start, Finish finish) {
  const deferred_response deferred(request);
  start(actors::job_reply<T>([deferred, finish](actors::job_result<T> result) {
    deferred.resolve([finish, result = std::move(result)]() mutable {
      if (!result) throw job_error(result.error());
      return finish(*std::move(result));
    });
  }));
  return deferred.response();
}

/// One thread for the handlers that block, or that parse, hash or encode many bytes.
class background_thread {
 public:
  using handler = std::function<http_response()>;
  /// Handling this many bytes takes about as long as handing them to another thread and back.
  static constexpr std::size_t inline_bytes_max = 64 << 10;

  background_thread();

  /// Responds with what `work` returns or throws.
  http_response run(const http_request& request, handler work);
  /// The same, but in the calling thread if `bytes` is small.
  http_response run_if_large(const http_request& request, std::size_t bytes, handler work);
  /// Waits for the running handler; no other runs afterwards. Handlers refer to their requests, so
  /// this must precede the destruction of the HTTP server.
  void stop();

 private:
  void serve(const std::stop_token& stop);

  std::mutex mutex_;
  std::condition_variable_any queued_;
  std::deque<std::pair<deferred_response, handler>> queue_;  ///< At most one per connection.
  std::jthread thread_;
};

}  // namespace starling::deploy
