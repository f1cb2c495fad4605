#pragma once

#include <functional>
#include <mutex>
#include <utility>

#include "messages/types/tensor.hpp"
#include "optimizers/reinforcement/evaluation/policy_evaluation.hpp"

namespace starling::actors {

/// Remembers the score of the last policy, because all nodes of a mesh and the monitor ask for the
/// same one. Thread-safe; one evaluation runs at a time.
class score_cache {
 public:
  using scorer = std::function<optimizers::policy_score(const messages::tensor&)>;
  explicit score_cache(scorer compute) : compute_(std::move(compute)) {}

  optimizers::policy_score of(const messages::tensor& parameters) {
    const std::lock_guard lock(mutex_);
    if (parameters != scored_) {
      score_ = compute_(parameters);
      scored_ = parameters;
    }
    return score_;
  }

 private:
  scorer compute_;
  std::mutex mutex_;
  messages::tensor scored_;
  optimizers::policy_score score_;
};

}  // namespace starling::actors
