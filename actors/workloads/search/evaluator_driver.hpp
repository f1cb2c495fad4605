#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "actors/workloads/search/search_environment.hpp"

namespace starling::actors {

/// The calls of an objective in one process. Each particle has a thread for them; a call that
/// outlasts its time limit keeps its thread, and the particle gets another. Thread-safe.
class objective_calls : public std::enable_shared_from_this<objective_calls> {
 public:
  struct terms {
    std::shared_ptr<const optimizers::objective> what;
    std::vector<objective::variable> variables;
    bool is_built_in = false;  ///< It neither hangs nor fails.
  };
  struct call_thread;

  explicit objective_calls(terms given) : terms_(std::make_shared<const terms>(std::move(given))) {}

  [[nodiscard]] std::unique_ptr<point_evaluator> make_evaluator(messages::node_id node);
  /// As in `search_run`.
  void connect(std::function<void(messages::node_id)> wake, const std::atomic<bool>* interrupt);
  void disconnect();
  /// After `disconnect`: how many calls are still running.
  [[nodiscard]] std::size_t left_running() const;

 private:
  class evaluator;

  std::shared_ptr<const terms> terms_;
  mutable std::mutex mutex_;
  std::function<void(messages::node_id)> wake_;
  const std::atomic<bool>* interrupt_ = nullptr;
  std::vector<std::shared_ptr<call_thread>> threads_;
};

}  // namespace starling::actors
