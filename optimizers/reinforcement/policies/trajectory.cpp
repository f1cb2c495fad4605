#include "optimizers/reinforcement/policies/trajectory.hpp"

#include <algorithm>

#include "optimizers/reinforcement/sized_state.hpp"

namespace starling::optimizers {

void trajectory::add_observation(std::span<const float> seen) {
  observations.insert(observations.end(), seen.begin(), seen.end());
}

void trajectory::add_action(std::size_t action, double reward) {
  actions.push_back(static_cast<std::uint32_t>(action));
  earned.push_back(total_return() + reward);
}

void trajectory::exchange(state& s, const environment_spec& spaces) {
  exchange_sized(s, observations);
  exchange_indices(s, actions, spaces.actions);
  exchange_sized(s, earned);
  if (observations.size() != size() * spaces.observations || earned.size() != size()) s.refuse();
}

void append_context(const policy_shape& shape, const trajectory& episode, std::size_t last,
                    double wanted, std::vector<float>& inputs) {
  const std::size_t width = shape.spaces.observations;
  inputs.resize(inputs.size() + shape.context * shape.step_size());
  for (std::size_t back = 0; back < shape.context && back <= last; ++back) {
    const std::size_t t = last - back;
    const auto token = std::span(inputs).last((back + 1) * shape.step_size());
    const double remaining = wanted - (t == 0 ? 0 : episode.earned[t - 1]);
    token[0] = static_cast<float>(remaining) * shape.return_factor();
    token[1] = static_cast<float>(t) * shape.step_factor();
    std::copy_n(&episode.observations[t * width], width, &token[2]);
    if (t > 0) token[2 + width + episode.actions[t - 1]] = 1;
  }
}

}  // namespace starling::optimizers
