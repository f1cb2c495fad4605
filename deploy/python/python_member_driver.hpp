#pragma once

#include <atomic>
#include <exception>
#include <mutex>

#include "deploy/python/object_driver.hpp"
#include "optimizers/strategy.hpp"

namespace starling::python {

/// The first thing that went wrong in the program's own functions; it ends the run.
class trouble {
 public:
  /// Keeps the exception that is being handled.
  void keep();
  /// For `training::stop_when`.
  [[nodiscard]] const std::atomic<bool>& flag() const { return stop_; }
  /// Throws it, if there is one. Wants the interpreter's lock.
  void rethrow();

 private:
  std::mutex mutex_;
  std::exception_ptr first_;  // guarded by mutex_
  std::atomic<bool> stop_{false};
};

/// A member whose learning is done by a Python object with two methods:
///
///     learn(parameters, round) -> (parameters, examples, loss)
///     judge(parameters) -> (loss, accuracy)
///
/// Parameters are flat arrays of float32; those that are given can be read alone.
class python_member final : public optimizers::strategy {
 public:
  /// `start`: what it begins with. Wants the interpreter's lock, as nothing else here does.
  python_member(object learner, messages::tensor start, std::shared_ptr<trouble> told);

  optimizers::proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  [[nodiscard]] optimizers::evaluation evaluate() const override;
  [[nodiscard]] messages::tensor parameters() const override { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const override { return worked_; }
  /// What the object itself remembers is not written down.
  bool exchange(optimizers::state& s) override;

 private:
  shared_object learner_;
  messages::tensor adopted_;
  std::shared_ptr<trouble> told_;
  messages::sample_count worked_;
};

}  // namespace starling::python
