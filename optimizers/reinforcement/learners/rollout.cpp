#include "optimizers/reinforcement/learners/rollout.hpp"

#include <algorithm>
#include <cmath>

#include "optimizers/reinforcement/episode_runner.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"

namespace starling::optimizers {

namespace {

std::vector<float> batch_advantages(const rollout& played, std::span<const std::uint32_t> chosen,
                                    bool normalise) {
  std::vector<float> all(chosen.size());
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = played.steps[chosen[i]].advantage;
  if (!normalise || all.size() < 2) return all;
  const auto count = static_cast<float>(all.size());
  float sum = 0;
  for (const float advantage : all) sum += advantage;
  const float mean = sum / count;
  float squares = 0;
  for (const float advantage : all) squares += (advantage - mean) * (advantage - mean);
  const float deviation = std::sqrt(squares / (count - 1)) + 1e-8F;
  for (float& advantage : all) advantage = (advantage - mean) / deviation;
  return all;
}

/// The actor's loss for one step. `advantage` and `entropy` are already divided by the batch size.
struct actor_loss {
  const rollout_step& taken;
  float advantage;
  float entropy;
  float clip_range;

  /// The derivative by the action's log probability.
  [[nodiscard]] float slope(float log_probability) const {
    constexpr float log_ratio_max = 20;  // keeps the gradient's norm finite
    const float ratio = std::exp(std::min(log_probability - taken.log_probability, log_ratio_max));
    const bool clipped = advantage > 0 ? ratio > 1 + clip_range : ratio < 1 - clip_range;
    return clipped ? 0 : -advantage * ratio;
  }

  /// Replaces the logits by their derivatives. `shares` is scratch memory of the same size.
  void differentiate_categorical(std::span<float> logits, std::span<float> shares) const {
    const float highest = std::ranges::max(logits);
    float sum = 0;
    for (std::size_t a = 0; a < logits.size(); ++a) {
      shares[a] = std::exp(logits[a] - highest);
      sum += shares[a];
    }
    const float log_sum = highest + std::log(sum);
    float uncertainty = 0;
    for (std::size_t a = 0; a < logits.size(); ++a) {
      shares[a] /= sum;
      logits[a] -= log_sum;
      uncertainty -= shares[a] * logits[a];
    }
    const float pull = slope(logits[taken.action]);
    for (std::size_t a = 0; a < logits.size(); ++a) {
      logits[a] = shares[a] * (entropy * (logits[a] + uncertainty) - pull);
    }
    logits[taken.action] += pull;
  }

  /// Replaces the means by their derivatives, and adds those of the log deviations.
  void differentiate_gaussian(std::span<const float> action, std::span<float> means,
                              std::span<const float> log_deviations,
                              std::span<float> deviation_gradient) const {
    const float pull = slope(gaussian_log_density(action, means, log_deviations));
    for (std::size_t k = 0; k < means.size(); ++k) {
      const float inverse_deviation = std::exp(-log_deviations[k]);
      const float z = (action[k] - means[k]) * inverse_deviation;
      means[k] = pull * z * inverse_deviation;
      deviation_gradient[k] += pull * (z * z - 1) - entropy;
    }
  }
};

}  // namespace

void estimate_advantages(std::span<rollout_step> steps, float discount, float lambda) {
  float ahead = 0;  // the λ-return from the next step on
  for (std::size_t t = steps.size(); t-- > 0;) {
    rollout_step& step = steps[t];
    step.advantage = step.reward + discount * step.final_value.value_or(ahead) - step.value;
    ahead = step.value + lambda * step.advantage;
  }
}

float gaussian_log_density(std::span<const float> action, std::span<const float> means,
                           std::span<const float> log_deviations) {
  float sum = 0;
  for (std::size_t k = 0; k < means.size(); ++k) {
    const float z = (action[k] - means[k]) * std::exp(-log_deviations[k]);
    sum -= z * z / 2 + log_deviations[k];
  }
  return sum;
}

void add_surrogate_gradient(const policy& learned, std::span<const float> parameters,
                            const rollout& played, std::span<const std::uint32_t> chosen,
                            const surrogate_options& how, std::span<float> gradient) {
  const std::size_t features = learned.features();
  const std::size_t outputs = learned.shape().outputs();
  const float share = 1 / static_cast<float>(chosen.size());
  std::vector<float> inputs(chosen.size() * features);
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    std::copy_n(&played.observations[chosen[i] * features], features, &inputs[i * features]);
  }
  {
    const auto advantages = batch_advantages(played, chosen, how.normalise_advantages);
    const std::size_t deviations = learned.log_deviation_offset();
    std::vector<float> scratch(outputs);
    const network_pass actor(learned.actor(), parameters, inputs, chosen.size());
    for (std::size_t i = 0; i < chosen.size(); ++i) {
      const actor_loss loss{played.steps[chosen[i]], share * advantages[i], share * how.entropy,
                            how.clip_range};
      if (learned.shape().spaces.continuous()) {
        loss.differentiate_gaussian(std::span(played.actions).subspan(chosen[i] * outputs, outputs),
                                    actor.outputs_of(i), parameters.subspan(deviations),
                                    gradient.subspan(deviations));
      } else {
        if (!played.masks.empty())
          apply_action_mask(actor.outputs_of(i),
                            std::span(played.masks).subspan(chosen[i] * outputs, outputs));
        loss.differentiate_categorical(actor.outputs_of(i), scratch);
      }
    }
    actor.backward(gradient);
  }
  const network_pass critic(learned.critic(), parameters.subspan(learned.critic_offset()), inputs,
                            chosen.size());
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    const rollout_step& step = played.steps[chosen[i]];
    float& value = critic.outputs()[i];
    value = 2 * share * how.value_weight * (value - step.value - step.advantage);
  }
  critic.backward(gradient.subspan(learned.critic_offset()));
}

}  // namespace starling::optimizers
