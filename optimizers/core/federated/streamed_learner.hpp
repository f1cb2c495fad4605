#pragma once

#include "optimizers/core/federated/fragments.hpp"
#include "optimizers/core/federated/wrapping_strategy.hpp"

namespace starling::optimizers {

/// A learner that keeps what it has learned of all fragments but those that the swarm has changed.
///
/// With `overlap` it proposes what it had before the round's work and works while that is under
/// way; a fragment that comes back gets the work of the meantime added.
///
/// Memory: 2 d floats.
/// Paper:  Douillard et al., "Streaming DiLoCo with overlapping communication", 2025.
class streamed_learner final : public wrapping_strategy<> {
 public:
  struct options {
    fragments parts;
    bool overlap = false;
    messages::sample_count samples{};  ///< That the member owns.
    bool asks_for_samples = false;     ///< Only its proposals say how many they are.
    messages::round_number flushed{};  ///< The round that does not overlap; 0: none.
  };
  streamed_learner(std::unique_ptr<strategy> inner, const options& o)
      : wrapping_strategy(std::move(inner)), o_(o), joint_(inner_->parameters()), told_(joint_) {}

  proposal propose(messages::round_number round) override;
  void work_ahead() override;
  void request_steps(messages::round_number round) override;
  void adopt(const messages::combination& heard, messages::round_number round) override;
  /// The swarm's model as the member knows it.
  [[nodiscard]] messages::tensor parameters() const override { return joint_; }
  bool exchange(state& s) override;

 private:
  options o_;
  messages::tensor joint_;
  messages::tensor told_;        ///< Its own model but for the work that nobody has heard of.
  messages::round_number owed_;  ///< Whose work is not done yet; 0: none's.
  double score_ = 0;
  bool failed_ = false;  ///< The last work was withheld.
  bool rested_ = false;  ///< It used no example.
};

}  // namespace starling::optimizers
