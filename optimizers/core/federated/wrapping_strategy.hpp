#pragma once

#include <memory>
#include <utility>

#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// Has a strategy go on from these parameters.
inline void go_on_from(strategy& who, messages::tensor parameters, messages::round_number round) {
  who.adopt({std::move(parameters), {}}, round);
}

/// A strategy around another, to which it leaves all that is not overridden.
template <class Inner = strategy>
class wrapping_strategy : public strategy {
 public:
  explicit wrapping_strategy(std::unique_ptr<Inner> inner) : inner_(std::move(inner)) {}

  proposal propose(messages::round_number round) override { return inner_->propose(round); }
  void adopt(const messages::combination& heard, messages::round_number round) override {
    inner_->adopt(heard, round);
  }
  void work_ahead() override { inner_->work_ahead(); }
  void request_steps(messages::round_number round) override { inner_->request_steps(round); }
  [[nodiscard]] evaluation evaluate() const override { return inner_->evaluate(); }
  [[nodiscard]] messages::tensor parameters() const override { return inner_->parameters(); }
  [[nodiscard]] messages::tensor local_model() const override { return inner_->local_model(); }
  [[nodiscard]] messages::sample_count worked() const override { return inner_->worked(); }
  bool exchange(state& s) override { return inner_->exchange(s); }

 protected:
  std::unique_ptr<Inner> inner_;
};

}  // namespace starling::optimizers
