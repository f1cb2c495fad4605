#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "messages/types/random.hpp"
#include "optimizers/reinforcement/environment.hpp"
#include "optimizers/state.hpp"

namespace starling::optimizers {

/// Lowers the scores of the actions that `allowed` excludes, so that no maximum or softmax picks
/// them. An empty mask excludes none.
void apply_action_mask(std::span<float> scores, std::span<const std::uint8_t> allowed);

/// Plays one episode after another in an environment, which it creates on first use. It checks
/// what the environment returns, and applies the step limit and the bounds of actions.
///
/// Throws: std::runtime_error where the environment breaks its specification.
class episode_runner {
 public:
  /// Each episode has its own seed, which derives from `seed`.
  episode_runner(environment_factory make, environment_spec spec, std::uint64_t seed);

  /// What the agent acts on next, valid until `step`. Begins an episode if none is in progress.
  std::span<const float> observation();
  /// The steps taken in the episode that `observation` belongs to.
  std::size_t episode_steps();
  /// The observations of the other agents of a `shared_environment`; else empty.
  std::vector<float> observe_others();
  /// `others` has an action for each of those agents.
  step_result step(agent_action action, std::span<const std::uint32_t> others = {});

  /// Of the latest observation, even one that has ended an episode. Empty without masks.
  [[nodiscard]] std::span<const std::uint8_t> action_mask() const { return mask_; }
  /// Both choose among the actions that this mask allows.
  [[nodiscard]] std::size_t best_allowed(std::vector<float> scores) const;
  std::size_t random_allowed(messages::random_source& random) const;

  [[nodiscard]] std::uint64_t total_steps() const { return total_steps_; }
  /// The mean return of the last 20 episodes; before one has ended, the return so far.
  [[nodiscard]] double recent_return() const;

  /// The environment is not saved: its episode is replayed when it is next used.
  void exchange(state& s);

 private:
  void ensure_episode();
  void create_environment();
  void read_mask();
  /// Returns whether the environment has arrived at the saved observation.
  bool replay();
  void check(std::span<const float> seen, const char* call) const;

  environment_factory make_;
  environment_spec spec_;
  std::uint64_t seed_;
  std::unique_ptr<environment> world_;
  shared_environment* shared_ = nullptr;  ///< The same object, if it is one.
  std::uint64_t episodes_ = 0;            ///< That have begun.
  std::uint64_t total_steps_ = 0;
  std::vector<double> recent_returns_;

  // The episode in progress.
  std::vector<float> observation_;  ///< Empty: there is none.
  std::vector<std::uint8_t> mask_;
  std::uint64_t steps_ = 0;
  double return_ = 0;
  std::vector<std::uint32_t> indices_;  ///< For each step the agent's action, then the others'.
  std::vector<float> values_;           ///< For each step a continuous action.
};

}  // namespace starling::optimizers
