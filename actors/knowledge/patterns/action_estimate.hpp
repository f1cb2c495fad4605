#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace starling::knowledge {

/// What the authors' experience says about an action in a state.
struct action_estimate {
  std::string action;
  double value = 0;       ///< Q: the reward plus the discounted value of what follows.
  double confidence = 0;  ///< n / (n + 1), for the n observations that have not faded.
  std::size_t authors = 0;
  double reward = 0;
  std::uint64_t visits = 0;
  /// The probability of each next state, sorted by name. The empty name is the end of an episode.
  std::vector<std::pair<std::string, double>> next{};

  bool operator==(const action_estimate&) const = default;
};

}  // namespace starling::knowledge
