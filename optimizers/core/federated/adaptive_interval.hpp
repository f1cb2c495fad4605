#pragma once

#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/core/gradient/gradient_learner.hpp"

namespace starling::optimizers {

/// A learner that takes a quarter more steps after a round in which its update agreed with the
/// swarm's, and half as many after one in which it did not; never fewer than it began with.
///
/// Of n updates that have nothing to do with each other, each has a cosine of 1 / √n with their
/// mean. Below 0.7 of that they pull against each other.
class adaptive_interval final : public wrapping_strategy<gradient_learner> {
 public:
  struct options {
    std::size_t steps_max = 0;
    std::size_t combined = 1;  ///< n.
  };
  adaptive_interval(std::unique_ptr<gradient_learner> inner, options o)
      : wrapping_strategy(std::move(inner)), o_(o), steps_min_(inner_->steps()) {}

  proposal propose(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  bool exchange(state& s) override;

 private:
  options o_;
  std::size_t steps_min_;
  std::vector<float> update_;  ///< Its last; empty once that has been answered.
};

}  // namespace starling::optimizers
