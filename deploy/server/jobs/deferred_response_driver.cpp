#include "deploy/server/jobs/deferred_response_driver.hpp"

#include "messages/threads/thread_driver.hpp"

namespace starling::deploy {

deferred_response::deferred_response(const http_request& request)
    : state_(std::make_shared<state>()) {
  state_->wake = request.session->wake;
}

void deferred_response::resolve(std::function<http_response()> finish) const {
  state_->finish = std::move(finish);
  state_->resolved.store(true, std::memory_order_release);
  state_->wake();
}

http_response deferred_response::response() const {
  if (state_->resolved.load(std::memory_order_acquire)) return state_->finish();
  return {.deferred = [self = *this] { return self.response(); },
          .deferred_for = std::chrono::minutes(1)};
}

background_thread::background_thread()
    : thread_(messages::start_thread(
          // The request that it could not answer runs into its time limit.
          [](const std::exception_ptr& /*problem*/) { return messages::after_failure::restart; },
          [this](const std::stop_token& stop) { serve(stop); })) {}

http_response background_thread::run(const http_request& request, handler work) {
  const deferred_response deferred(request);
  {
    const std::scoped_lock lock(mutex_);
    queue_.emplace_back(deferred, std::move(work));
  }
  queued_.notify_one();
  return deferred.response();
}

http_response background_thread::run_if_large(const http_request& request, std::size_t bytes,
                                              handler work) {
  return bytes <= inline_bytes_max ? work() : run(request, std::move(work));
}

void background_thread::stop() {
  thread_ = {};
}

void background_thread::serve(const std::stop_token& stop) {
  for (;;) {
    std::unique_lock lock(mutex_);
    queued_.wait(lock, stop, [this] { return !queue_.empty(); });
    if (stop.stop_requested()) return;
    const auto [deferred, work] = std::move(queue_.front());
    queue_.pop_front();
    lock.unlock();
    try {
      // If `work` has deferred again, its wake-up may have come already, so it is polled at once.
      deferred.resolve([response = work()]() mutable {
        return response.deferred ? response.deferred() : std::move(response);
      });
    } catch (const std::exception&) {
      deferred.resolve(
          [error = std::current_exception()]() -> http_response { std::rethrow_exception(error); });
    }
  }
}

}  // namespace starling::deploy
