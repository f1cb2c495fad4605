#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/core/device/batch_window.hpp"
#include "actors/core/device/locked_model_driver.hpp"
#include "actors/core/plan/remote_worker.hpp"

namespace starling::actors {

class device_queue;

/// The figures of a model that a device has been asked for.
class pending_evaluation {
 public:
  /// What a report says meanwhile.
  static constexpr optimizers::evaluation unknown{std::numeric_limits<double>::quiet_NaN(),
                                                  std::numeric_limits<double>::quiet_NaN()};

  pending_evaluation(std::shared_ptr<device_queue> queue, messages::tensor parameters);
  ~pending_evaluation();
  pending_evaluation(const pending_evaluation&) = delete;
  pending_evaluation& operator=(const pending_evaluation&) = delete;

  /// Waits for the device. Throws: std::runtime_error if that has failed.
  [[nodiscard]] optimizers::evaluation await();

 private:
  friend class device_queue;

  std::shared_ptr<device_queue> queue_;
  messages::tensor parameters_;
  optimizers::evaluation figures_;
  std::atomic<bool> is_answered_ = false;
};

/// What the members of a process have asked of its device, until the device's actor serves it.
///
/// A node announces its steps, calls its worker, and proposes once that has answered. A node's
/// state changes only in the proposal, so a request may be abandoned at any time. Without an actor,
/// as on virtual time, each proposal waits for the device by itself, with the same result.
///
/// Thread safety: any thread may call anything, but only one calls `serve`.
class device_queue : public std::enable_shared_from_this<device_queue> {
 public:
  struct held_out {
    std::shared_ptr<const optimizers::dataset> data;
    std::size_t examples = 0;  ///< 0: there is nothing to evaluate on.
  };
  /// What the run gives the queue while its actors live.
  struct hooks {
    std::function<void()> wake_actor;
    std::function<void(messages::node_id)> wake_node;
    /// How many nodes of this process train in a round.
    std::function<std::size_t(messages::round_number)> expected;
    /// The node counts as working for as long as the result lives.
    std::function<std::shared_ptr<void>(messages::node_id)> mark_working;
    std::function<void(std::size_t requests)> count_batch;
    std::function<messages::time_point()> now;
  };

  device_queue(std::shared_ptr<locked_model> model, held_out test, std::size_t nodes);
  ~device_queue();
  device_queue(const device_queue&) = delete;
  device_queue& operator=(const device_queue&) = delete;

  [[nodiscard]] locked_model& model() const { return *model_; }
  [[nodiscard]] std::shared_ptr<optimizers::learner_device> learner_of(messages::node_id node);
  /// Null without an actor.
  [[nodiscard]] std::shared_ptr<remote_worker> worker_of(messages::node_id node);
  /// Of parameters of the device's model. Null without an actor, or without held-out examples.
  [[nodiscard]] std::shared_ptr<pending_evaluation> request_evaluation(messages::tensor parameters);

  /// Before any member runs.
  void connect(hooks run);
  /// When all actors have ended.
  void disconnect();
  /// Answers all that is due, and waits for the device. Returns when to call it again at the
  /// latest.
  [[nodiscard]] std::optional<messages::time_point> serve();

 private:
  friend class pending_evaluation;
  class node_worker;
  struct node_call;
  using waiting_calls = std::map<messages::node_id, std::shared_ptr<node_call>>;

  void enqueue(messages::node_id node, messages::round_number round,
               std::shared_ptr<node_call> call);
  void evaluate_waiting();
  void train(const waiting_calls& calls);

  std::shared_ptr<locked_model> model_;
  held_out test_;
  std::vector<node_worker> workers_;
  hooks run_;  ///< Empty without an actor.
  std::atomic<std::size_t> evaluations_alive_ = 0;
  std::mutex evaluating_;  ///< Held from the taking of evaluations until their answers.

  std::mutex mutex_;  ///< For what follows.
  waiting_calls waiting_;
  std::vector<std::weak_ptr<pending_evaluation>> evaluations_;
  batch_window window_;
  messages::round_number latest_round_;
  std::size_t expected_ = 0;  ///< In that round.
};

}  // namespace starling::actors
