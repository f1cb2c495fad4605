#pragma once

#include <memory>
#include <span>
#include <vector>

#include "optimizers/reinforcement/episode_runner.hpp"
#include "optimizers/reinforcement/policies/policy.hpp"
#include "optimizers/reinforcement/policies/trajectory.hpp"
#include "optimizers/strategy.hpp"

namespace starling::optimizers {

/// What one node learns, and where.
struct reinforcement_task {
  std::shared_ptr<const policy> learned;
  environment_factory make_environment;
  messages::tensor start;
  std::uint64_t seed = 0;  ///< Of this node.
  evaluator evaluate{};
  bool flips_rewards = false;  ///< A poisoned node learns from the negative of each reward.
  /// A decision transformer's episodes; null: it logs its own.
  std::shared_ptr<const std::vector<trajectory>> episodes{};
  bool marks_changes = false;  ///< See messages/types/change_mark.hpp.
};

/// Draws an action from the softmax of `logits`, which become the probabilities.
std::size_t sample_action(std::span<float> logits, messages::random_source& random);

/// The part that all learners share. In each round a learner trains a copy of the last aggregate on
/// its own experience and proposes it; the score is the negative of its recent training return.
/// Only parameters leave the node.
class reinforcement_learner : public strategy {
 public:
  proposal propose(messages::round_number round) final;
  void adopt(const messages::combination& heard, messages::round_number round) final;
  [[nodiscard]] evaluation evaluate() const final { return task_.evaluate(adopted_); }
  [[nodiscard]] messages::tensor parameters() const final { return adopted_; }
  [[nodiscard]] messages::sample_count worked() const final { return {runner_.total_steps()}; }
  bool exchange(state& s) final;

 protected:
  reinforcement_learner(reinforcement_task task, std::size_t steps_per_round);

  /// The work of one round.
  virtual void train(std::span<float> parameters) = 0;
  /// Saves or restores what the learner keeps from round to round.
  virtual void exchange_memory(state& s) = 0;
  [[nodiscard]] virtual double score() const { return -runner_.recent_return(); }

  /// Takes a step, while any other agents follow the policy with these parameters.
  step_result act(const agent_action& action, std::span<const float> parameters);

  [[nodiscard]] const reinforcement_task& task() const { return task_; }
  [[nodiscard]] const policy& learned() const { return *task_.learned; }
  [[nodiscard]] const environment_spec& spaces() const { return learned().shape().spaces; }
  [[nodiscard]] std::size_t steps_per_round() const { return steps_per_round_; }
  episode_runner& runner() { return runner_; }
  messages::random_source& random() { return random_; }

 private:
  reinforcement_task task_;
  std::size_t steps_per_round_;
  messages::tensor adopted_;
  episode_runner runner_;
  messages::random_source random_;
};

}  // namespace starling::optimizers
