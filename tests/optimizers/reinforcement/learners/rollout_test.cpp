#include "optimizers/reinforcement/learners/rollout.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>

#include "optimizers/networks/kernels/curves.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"

using namespace starling::optimizers;

namespace {

/// Equation 9 of the PPO paper, negated.
double ppo_loss(const policy& learned, std::span<const float> w, const rollout& played) {
  const auto outputs = learned.scores(w, played.observations);
  const network_pass values(learned.critic(), w.subspan(learned.critic_offset()),
                            played.observations, played.steps.size());
  double loss = 0;
  for (std::size_t t = 0; t < played.steps.size(); ++t) {
    const auto& step = played.steps[t];
    double log_probability = 0;
    double entropy = 0;
    for (std::size_t k = 0; k < 2; ++k) {
      if (learned.shape().spaces.continuous()) {
        const double deviation = std::exp(w[learned.log_deviation_offset() + k]);
        log_probability -=
            std::pow((played.actions[2 * t + k] - outputs[2 * t + k]) / deviation, 2) / 2 +
            std::log(deviation);
        entropy += std::log(deviation);
      } else {
        const double p = 1 / (1 + std::exp(double{outputs[2 * t + 1 - k]} - outputs[2 * t + k]));
        if (k == step.action) log_probability = std::log(p);
        entropy -= p * std::log(p);
      }
    }
    const double ratio = std::exp(log_probability - step.log_probability);
    loss -= std::min(ratio * step.advantage, std::clamp(ratio, 0.8, 1.2) * step.advantage);
    loss += 0.5 * std::pow(values.outputs()[t] - step.value - step.advantage, 2) - 0.3 * entropy;
  }
  return loss / static_cast<double>(played.steps.size());
}

}  // namespace

TEST_CASE("PPO's gradient is the numerical derivative of its loss, for both kinds of action") {
  for (const environment_spec& spaces :
       {environment_spec{.observations = 2, .actions = 2},
        environment_spec{.observations = 2, .action_low = {-1, -1}, .action_high = {1, 1}}}) {
    const policy learned({policy_kind::actor_critic, spaces, {5, 3}});
    starling::messages::random_source random(1);
    const auto draw = [&] { return static_cast<float>(random.uniform(-1, 1)); };
    std::vector<float> w(learned.dimension());
    std::ranges::generate(w, draw);
    rollout played;
    std::vector<std::uint32_t> all;
    for (std::uint32_t t = 0; t < 12; ++t) {
      played.steps.push_back(
          {.action = t % 2, .log_probability = draw() - 1, .value = draw(), .advantage = draw()});
      played.observations.insert(played.observations.end(), {draw(), draw()});
      played.actions.insert(played.actions.end(), {draw(), draw()});
      all.push_back(t);
    }
    std::vector<float> gradient(w.size());
    add_surrogate_gradient(learned, w, played, all, {0.2F, 0.3F, 0.5F}, gradient);
    for (std::size_t i = 0; i < w.size(); ++i) {
      auto moved = w;
      moved[i] = w[i] + 0.001F;
      const double above = ppo_loss(learned, moved, played);
      moved[i] = w[i] - 0.001F;
      // Float32 rounds the loss by about 1e-6.
      CHECK(std::abs((above - ppo_loss(learned, moved, played)) / 0.002 - gradient[i]) < 1e-3);
    }
  }
}

TEST_CASE("advantages sum the discounted errors within an episode, and bootstrap at its end") {
  std::vector<rollout_step> steps{{.reward = 1, .value = 2},
                                  {.reward = 3, .value = 4, .final_value = 0},
                                  {.reward = 5, .value = 6, .final_value = 8}};
  estimate_advantages(steps, 0.5F, 0.25F);
  CHECK(steps[2].advantage == 5 + 0.5F * 8 - 6);
  CHECK(steps[1].advantage == 3 - 4);
  CHECK(steps[0].advantage == (1 + 0.5F * 4 - 2) + 0.5F * 0.25F * (3 - 4));
}

TEST_CASE("the tanh kernel keeps its stated error") {
  std::vector<float> x{-1e30F, 1e30F};
  for (int i = -12'000; i <= 12'000; ++i) x.push_back(static_cast<float>(i) / 1000);
  std::vector<float> y(x.size());
  kernels::tanh_forward(x.data(), x.size(), y.data());
  double worst = 0;
  for (std::size_t i = 0; i < x.size(); ++i)
    worst = std::max(worst, std::abs(y[i] - std::tanh(double{x[i]})));
  CHECK(worst < 5e-7);
}
