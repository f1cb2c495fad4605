#pragma once

#include <memory>
#include <span>
#include <vector>

#include "optimizers/core/models/model.hpp"
#include "optimizers/core/models/predictor.hpp"
#include "optimizers/reinforcement/environment.hpp"
#include "optimizers/reinforcement_options.hpp"

namespace starling::optimizers {

class layer;

enum class policy_kind : unsigned char {
  table,
  double_table,
  actor_critic,
  q_network,
  transformer
};

/// A number of a continuous action is `centre + factor × output`, so that the actor's outputs from
/// −1 to 1 span the bounds.
struct action_scale {
  float centre = 0;
  float factor = 1;
};

/// Everything that is needed to build a policy.
struct policy_shape {
  static constexpr std::size_t units_max = 1024;  ///< Of a hidden layer, a width and a context.
  static constexpr std::size_t layers_max = 16;   ///< Hidden layers, or blocks.

  policy_kind kind = policy_kind::table;
  environment_spec spaces{};
  std::vector<std::size_t> hidden_layers{};
  // Of a transformer.
  std::size_t context = 1;
  std::size_t width = 1;
  std::size_t heads = 1;
  std::size_t blocks = 1;

  /// Scores of discrete actions, or numbers of a continuous one.
  [[nodiscard]] std::size_t outputs() const { return spaces.actions + spaces.action_low.size(); }
  /// The numbers of one step. A transformer has the remaining return and the step's number before
  /// the observation, and the previous action, one-hot, after it.
  [[nodiscard]] std::size_t step_size() const {
    return spaces.observations + (kind == policy_kind::transformer ? 2 + spaces.actions : 0);
  }
  [[nodiscard]] action_scale scale_of_action(std::size_t number) const;
  /// The continuous actions that these outputs of the actor stand for, within their bounds.
  [[nodiscard]] std::vector<float> to_actions(std::span<const float> of_actor) const;
  /// What a transformer's first two inputs are multiplied by.
  [[nodiscard]] float return_factor() const;
  [[nodiscard]] float step_factor() const { return 1 / static_cast<float>(spaces.max_steps); }
};

/// The policy that a learner trains in an environment.
policy_shape policy_shape_for(const starling::strategy::reinforcement& learner,
                              environment_spec spaces);

/// The index of the highest score; of several, the first.
std::size_t best_action(std::span<const float> scores);

/// Maps observations to actions. As a `predictor` it gives the greedy action, or the mean of a
/// continuous one within its bounds. As a `model` its loss measures agreement with given actions.
///
/// Parameters: the actor's, then any critic's, then for continuous actions their log deviations.
/// Thread safety: one object serves any number of threads.
class policy final : public model, public predictor {
 public:
  explicit policy(policy_shape shape);
  ~policy() override;

  [[nodiscard]] const policy_shape& shape() const { return shape_; }
  /// Gives logits, action values or means, for each step of the context.
  [[nodiscard]] const layer& actor() const { return *actor_; }
  /// Gives a state's value. Only of `policy_kind::actor_critic`.
  [[nodiscard]] const layer& critic() const { return *critic_; }
  [[nodiscard]] std::size_t critic_offset() const { return critic_offset_; }
  [[nodiscard]] std::size_t log_deviation_offset() const { return log_deviation_offset_; }

  /// The actor's outputs for the last step of each input. Shape: examples × outputs.
  [[nodiscard]] std::vector<float> scores(std::span<const float> parameters,
                                          std::span<const float> inputs) const;
  /// The best discrete action for each input.
  [[nodiscard]] std::vector<std::uint32_t> best_actions(std::span<const float> parameters,
                                                        std::span<const float> inputs) const;

  [[nodiscard]] std::size_t dimension() const override;
  [[nodiscard]] std::size_t features() const override {
    return shape_.context * shape_.step_size();
  }
  [[nodiscard]] std::vector<parameter_block> layout() const override;
  /// An actor and its critic get orthogonal weights (Saxe et al., ICLR 2014).
  void initialise(std::span<float> parameters, messages::random_source& random) const override;
  /// Throws: std::logic_error, because each learner computes the gradient of its own loss.
  double gradient(std::span<const float> parameters, const batch& examples,
                  std::span<float> gradient) const override;
  /// Throws: std::invalid_argument for actions of several numbers.
  [[nodiscard]] evaluation evaluate(std::span<const float> parameters,
                                    const batch& examples) const override;
  /// Shape: examples, or for continuous actions examples × outputs.
  [[nodiscard]] std::vector<float> predict(std::span<const float> parameters,
                                           const batch& examples) const override;
  /// The softmax of the scores; empty for continuous actions.
  [[nodiscard]] std::vector<float> probabilities(std::span<const float> parameters,
                                                 const batch& examples) const override;

 private:
  policy_shape shape_;
  std::unique_ptr<const layer> actor_;
  std::unique_ptr<const layer> critic_;
  std::size_t critic_offset_;
  std::size_t log_deviation_offset_;
};

}  // namespace starling::optimizers
