#include "optimizers/reinforcement/environment.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <stdexcept>

namespace starling::optimizers {

namespace {

std::string count_with_noun(std::size_t count, const char* noun) {
  return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

std::string describe_bounds(std::span<const float> bounds) {
  std::string text;
  for (const float bound : bounds) {
    std::array<char, 32> digits{};
    if (!text.empty()) text += ", ";
    text.append(digits.data(),
                std::to_chars(digits.data(), digits.data() + digits.size(), bound).ptr);
  }
  return '[' + text + ']';
}

}  // namespace

std::string describe_spaces(const environment_spec& spec) {
  const auto observed =
      count_with_noun(spec.observations, spec.discrete_states ? "state" : "observed number");
  if (!spec.continuous()) return observed + " and " + count_with_noun(spec.actions, "action");
  return observed + " and actions from " + describe_bounds(spec.action_low) + " to " +
         describe_bounds(spec.action_high);
}

std::vector<float> one_hot(std::size_t state, std::size_t states) {
  if (state >= states) {
    throw std::out_of_range("state " + std::to_string(state) + " is not below " +
                            std::to_string(states));
  }
  std::vector<float> code(states);
  code[state] = 1;
  return code;
}

std::optional<std::string> find_spec_fault(const environment_spec& spec) {
  constexpr std::size_t observations_max = 1'000'000;
  constexpr std::size_t actions_max = 10'000;
  constexpr std::size_t name_max = 1000;
  const auto has = [](std::size_t count, const char* what, std::size_t minimum,
                      std::size_t maximum) {
    return "it has " + std::to_string(count) + ' ' + what +
           " (accepted: " + std::to_string(minimum) + " to " + std::to_string(maximum) + ')';
  };
  if (spec.observations == 0 || spec.observations > observations_max) {
    return has(spec.observations, "numbers in an observation", 1, observations_max);
  }
  const std::size_t numbers = spec.action_low.size();
  if (spec.continuous() == (numbers == 0) || spec.action_high.size() != numbers) {
    return "it must have either a number of actions, or action_low and action_high of one length";
  }
  if (spec.actions == 1 || spec.actions > actions_max)
    return has(spec.actions, spec.actions == 1 ? "action" : "actions", 2, actions_max);
  if (numbers > actions_max) return has(numbers, "numbers in an action", 1, actions_max);
  for (std::size_t i = 0; i < numbers; ++i) {
    if (!(spec.action_low[i] <= spec.action_high[i])) {
      return "action_low must not exceed action_high, as it does at index " + std::to_string(i);
    }
  }
  if (spec.name.size() > name_max) return has(spec.name.size(), "bytes in its name", 0, name_max);
  if (spec.masks_actions && spec.continuous()) return "strategy.action_mask needs discrete actions";
  if (spec.max_steps == 0) return "max_steps must be at least 1";
  if (!std::isfinite(spec.target_return.value_or(0))) return "target_return must be finite";
  if (!spec.observation_names.empty() && spec.observation_names.size() != spec.observations) {
    return "observation_names must have one name for each number, or none";
  }
  if (!spec.action_names.empty() && spec.action_names.size() != spec.actions) {
    return "action_names must have one name for each discrete action, or none";
  }
  return std::nullopt;
}

}  // namespace starling::optimizers
