#include "optimizers/core/gradient/learning_rate.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numbers>

namespace starling::optimizers {

float learning_rate(messages::round_number round, float initial,
                    const starling::strategy::rate_schedule& schedule) {
  using shape = enum starling::strategy::rate_schedule::shape;
  const auto warmup = schedule.warmup_rounds;
  const auto number = std::max<std::uint64_t>(1, round.value);
  if (number < warmup) {
    return static_cast<float>(static_cast<double>(initial) * static_cast<double>(number) /
                              static_cast<double>(warmup));
  }
  const auto whole = std::max<std::uint64_t>(1, warmup);  // the first round with all of it
  const auto t = number - whole;
  if (schedule.shape == shape::step) {
    const auto falls = t / std::max<std::uint64_t>(1, schedule.step_size);
    return static_cast<float>(
        static_cast<double>(initial) *
        std::pow(static_cast<double>(schedule.gamma), static_cast<double>(falls)));
  }
  if (schedule.shape == shape::cosine) {
    if (number > schedule.t_max) return schedule.eta_min;
    const auto falling = static_cast<double>(schedule.t_max - whole + 1);
    const double share = (1 + std::cos(std::numbers::pi * static_cast<double>(t) / falling)) / 2;
    const double lowest = schedule.eta_min;
    return static_cast<float>(lowest + (static_cast<double>(initial) - lowest) * share);
  }
  return initial;
}

}  // namespace starling::optimizers
