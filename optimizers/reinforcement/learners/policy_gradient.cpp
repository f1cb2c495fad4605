#include "optimizers/reinforcement/learners/policy_gradient.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <numeric>
#include <utility>

#include "optimizers/reinforcement/learners/clipped_adam.hpp"
#include "optimizers/reinforcement/learners/rollout.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"

namespace starling::optimizers {

namespace {

/// Actor-critic is the special case of PPO with one epoch over rollouts of one batch.
class policy_gradient_learner final : public reinforcement_learner {
 public:
  struct schedule {
    std::size_t rollout_steps = 0;
    std::size_t epochs = 0;
  };

  template <class Options>
  policy_gradient_learner(const Options& how, const schedule& updates,
                          const surrogate_options& loss, reinforcement_task task)
      : reinforcement_learner(std::move(task), how.work.local_steps),
        updates_(updates),
        loss_(loss),
        batch_(how.work.batch),
        discount_(how.discount),
        lambda_(how.lambda),
        optimizer_({how.learning_rate, how.work.clip}, learned().dimension()) {}

 private:
  void train(std::span<float> parameters) override {
    for (std::size_t done = 0; done < steps_per_round(); done += updates_.rollout_steps) {
      rollout played = play(parameters, std::min(updates_.rollout_steps, steps_per_round() - done));
      add_values(parameters, played);
      estimate_advantages(played.steps, discount_, lambda_);
      improve(parameters, played);
    }
  }

  void exchange_memory(state& s) override { optimizer_.exchange(s); }

  rollout play(std::span<const float> parameters, std::size_t steps) {
    rollout played;
    played.steps.resize(steps);
    played.observations.reserve(steps * spaces().observations);
    for (rollout_step& step : played.steps) {
      const auto seen = runner().observation();
      played.observations.insert(played.observations.end(), seen.begin(), seen.end());
      std::ranges::copy(runner().action_mask(), std::back_inserter(played.masks));
      const auto result = act(sample(parameters, step, played.actions), parameters);
      step.reward = static_cast<float>(result.reward);
      if (result.terminated) {
        step.final_value = 0;
      } else if (result.truncated || &step == &played.steps.back()) {
        step.final_value = critic_pass(parameters, result.observation, 1).outputs().front();
      }
    }
    return played;
  }

  /// Records the action in `step`, or a continuous one at the end of `actions`.
  agent_action sample(std::span<const float> parameters, rollout_step& step,
                      std::vector<float>& actions) {
    const network_pass actor(learned().actor(), parameters, runner().observation(), 1);
    const auto outputs = actor.outputs();
    if (!spaces().continuous()) {
      apply_action_mask(outputs, runner().action_mask());
      step.action = sample_action(outputs, random());
      step.log_probability = std::log(outputs[step.action]);
      return {step.action};
    }
    const auto log_deviations = parameters.subspan(learned().log_deviation_offset());
    for (std::size_t k = 0; k < outputs.size(); ++k) {
      actions.push_back(outputs[k] +
                        std::exp(log_deviations[k]) * static_cast<float>(random().normal()));
    }
    const auto drawn = std::span(actions).last(outputs.size());
    step.log_probability = gaussian_log_density(drawn, outputs, log_deviations);
    last_action_ = learned().shape().to_actions(drawn);
    return {.values = last_action_};
  }

  [[nodiscard]] network_pass critic_pass(std::span<const float> parameters,
                                         std::span<const float> inputs, std::size_t count) const {
    return {learned().critic(), parameters.subspan(learned().critic_offset()), inputs, count};
  }

  void add_values(std::span<const float> parameters, rollout& played) const {
    for (std::size_t first = 0; first < played.steps.size(); first += batch_) {
      const std::size_t count = std::min(batch_, played.steps.size() - first);
      const auto inputs = std::span(played.observations).subspan(first * spaces().observations);
      const auto critic = critic_pass(parameters, inputs, count);
      for (std::size_t i = 0; i < count; ++i) played.steps[first + i].value = critic.outputs()[i];
    }
  }

  void improve(std::span<float> parameters, const rollout& played) {
    std::vector<std::uint32_t> order(played.steps.size());
    std::iota(order.begin(), order.end(), 0U);
    for (std::size_t epoch = 0; epoch < updates_.epochs; ++epoch) {
      random().shuffle(std::span(order));
      for (std::size_t first = 0; first < order.size(); first += batch_) {
        const auto chosen = std::span(order).subspan(first, std::min(batch_, order.size() - first));
        add_surrogate_gradient(learned(), parameters, played, chosen, loss_, optimizer_.gradient());
        optimizer_.step(parameters);
      }
    }
  }

  schedule updates_;
  surrogate_options loss_;
  std::size_t batch_;
  float discount_;
  float lambda_;
  clipped_adam optimizer_;
  std::vector<float> last_action_;  ///< What the result of `sample` refers to.
};

}  // namespace

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::actor_critic& how,
                                              reinforcement_task task) {
  const policy_gradient_learner::schedule updates{.rollout_steps = how.work.batch, .epochs = 1};
  const surrogate_options loss{.clip_range = std::numeric_limits<float>::infinity(),
                               .entropy = how.entropy,
                               .value_weight = how.value_weight};
  return std::make_unique<policy_gradient_learner>(how, updates, loss, std::move(task));
}

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::ppo& how,
                                              reinforcement_task task) {
  const policy_gradient_learner::schedule updates{.rollout_steps = how.work.local_steps,
                                                  .epochs = how.epochs};
  const surrogate_options loss{.clip_range = how.clip_range,
                               .entropy = how.entropy,
                               .value_weight = how.value_weight,
                               .normalise_advantages = true};
  return std::make_unique<policy_gradient_learner>(how, updates, loss, std::move(task));
}

}  // namespace starling::optimizers
