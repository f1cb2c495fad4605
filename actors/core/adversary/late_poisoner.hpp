#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/state.hpp"

namespace starling::actors {

/// Learns from clean data until round `from`, when a learner with poisoned data takes over its
/// state.
class late_poisoner final : public optimizers::wrapping_strategy<> {
 public:
  using factory = std::function<std::unique_ptr<optimizers::strategy>(bool poisoned)>;

  late_poisoner(factory make, messages::round_number from)
      : wrapping_strategy(make(false)), make_(std::move(make)), from_(from) {}

  optimizers::proposal propose(messages::round_number round) override {
    poison_if_due(round);
    return inner_->propose(round);
  }

  void request_steps(messages::round_number round) override {
    poison_if_due(round);
    inner_->request_steps(round);
  }

  bool exchange(optimizers::state& s) override {
    auto poisoned = static_cast<unsigned char>(poisoned_);
    s.exchange(poisoned);
    if (std::exchange(poisoned_, poisoned != 0) != (poisoned != 0)) inner_ = make_(poisoned_);
    return inner_->exchange(s);
  }

 private:
  void poison_if_due(messages::round_number round) {
    if (poisoned_ || round < from_) return;
    optimizers::state saved;
    inner_->exchange(saved);
    poisoned_ = true;
    inner_ = make_(true);
    optimizers::state restored(saved.written());
    inner_->exchange(restored);
  }

  factory make_;
  messages::round_number from_;
  bool poisoned_ = false;
};

}  // namespace starling::actors
