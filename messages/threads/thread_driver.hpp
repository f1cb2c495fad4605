#pragma once

#include <pthread.h>

#include <csignal>
#include <exception>
#include <future>
#include <memory>
#include <stop_token>
#include <thread>
#include <type_traits>
#include <utility>

#include "messages/threads/first_failure.hpp"

// Every thread starts here, or through std::async, whose future joins it and takes its exception.

namespace starling::messages {

/// What becomes of a thread that has thrown.
enum class after_failure : unsigned char {
  end,
  restart,  ///< Only for a loop that has consumed the failed item, and so cannot spin.
};

/// The text of any exception. It lives as long as `problem`.
inline const char* text_of(const std::exception_ptr& problem) noexcept try {
  std::rethrow_exception(problem);
} catch (const std::exception& error) {
  return error.what();
} catch (...) {
  return "an exception of unknown type";
}

/// A failure handler that leaves the exception to the owner, who must outlive the thread.
inline auto record_in(first_failure& failure) {
  return [&failure](std::exception_ptr problem) {
    failure.record(std::move(problem));
    return after_failure::end;
  };
}

/// Runs `body`, which may take a stop token, on a thread that the result joins when it is
/// destroyed. `on_failure` gets an exception on that thread and returns an `after_failure`. If it
/// throws too, the thread ends.
///
/// Throws: std::system_error if no thread can start.
template <class Handler, class Body>
[[nodiscard]] std::jthread start_thread(Handler on_failure, Body body) {
  return std::jthread([on_failure = std::move(on_failure),
                       body = std::move(body)](const std::stop_token& stop) mutable {
    for (auto next = after_failure::restart; next == after_failure::restart;) {
      next = after_failure::end;
      try {
        if constexpr (std::is_invocable_v<Body&, const std::stop_token&>) {
          body(stop);
        } else {
          body();
        }
      } catch (...) {
        auto problem = std::current_exception();
        if (!problem) throw;  // pthread_exit, as when Python ends
        try {
          next = on_failure(std::move(problem));
        } catch (const std::exception&) {
          return;
        }
      }
    }
  });
}

/// The same for a task, whose future takes the exception.
template <class Result>
[[nodiscard]] std::jthread start_thread(std::packaged_task<Result()> task) {
  return std::jthread(std::move(task));
}

/// A thread that the process owns: it takes no signals and nobody joins it, so `body` must keep
/// alive all that it uses.
template <class Handler, class Body>
void start_process_thread(Handler on_failure, Body body) {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const auto restore = [](const sigset_t* mask) { pthread_sigmask(SIG_SETMASK, mask, nullptr); };
  const std::unique_ptr<sigset_t, decltype(restore)> restores(&before, restore);
  start_thread(std::move(on_failure), std::move(body)).detach();
}

}  // namespace starling::messages
