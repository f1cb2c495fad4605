#pragma once

#include <cstddef>
#include <functional>
#include <utility>

namespace starling::optimizers {

struct thread_team {
  std::size_t threads = 1;
  /// Calls part(0) … part(count - 1), each once, and returns when all have returned.
  std::function<void(std::size_t count, const std::function<void(std::size_t)>& part)> each{};
};

/// While it lives, a team shares the large products of this thread's dense layers. Each number of
/// the result is still one thread's sum, so the team's size changes no bit.
class product_threads {
 public:
  explicit product_threads(const thread_team& team) : before_(std::exchange(current(), &team)) {}
  ~product_threads() { current() = before_; }
  product_threads(const product_threads&) = delete;
  product_threads& operator=(const product_threads&) = delete;

  /// Null: there is none.
  static const thread_team* team() { return current(); }

 private:
  static const thread_team*& current() {
    thread_local const thread_team* own = nullptr;
    return own;
  }

  const thread_team* before_;
};

}  // namespace starling::optimizers
