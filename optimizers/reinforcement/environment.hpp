#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace starling::optimizers {

/// The spaces and limits of an environment. All its instances have the same.
struct environment_spec {
  std::size_t observations = 0;  ///< Numbers in an observation.
  /// Each observation is the `one_hot` code of a state, as tabular learners require.
  bool discrete_states = false;
  std::size_t actions = 0;  ///< The number of discrete actions; 0 if actions are continuous.
  /// The bounds of each number of a continuous action, which may be infinite.
  std::vector<float> action_low{};
  std::vector<float> action_high{};
  std::size_t max_steps = 1000;           ///< Longer episodes are truncated.
  std::optional<double> target_return{};  ///< The return of a good episode, if it is known.
  /// The seed and the actions determine an episode. A run that resumes then repeats the actions of
  /// the episode in progress; otherwise it begins a new one. Must be false for real hardware.
  bool replayable = true;
  std::vector<std::string> observation_names{};  ///< Empty: they are numbered.
  std::vector<std::string> action_names{};
  /// Hosts and checkpoints compare it, to tell environments with equal spaces apart.
  std::string name{};
  /// The names and types of the spaces' parts in their order, in any notation. May be empty.
  std::string layout{};
  bool masks_actions = false;  ///< Follows from `strategy.action_mask`.

  [[nodiscard]] bool continuous() const { return actions == 0; }
};

struct agent_action {
  std::size_t index = 0;            ///< Of a discrete action.
  std::span<const float> values{};  ///< Of a continuous action, within its bounds.
};

struct step_result {
  std::vector<float> observation;
  double reward = 0;
  bool terminated = false;  ///< The episode has reached a final state.
  bool truncated = false;   ///< It was cut off, so learners bootstrap from `observation`.
  /// Whether the task is achieved, if there is one. The last step of an episode decides.
  std::optional<bool> success{};

  [[nodiscard]] bool ended() const { return terminated || truncated; }
};

/// A world in which one agent acts, with the semantics of Gymnasium's `Env`. Every node has its own
/// instance, and evaluation uses further ones. One thread at a time calls an instance.
class environment {
 public:
  virtual ~environment() = default;
  [[nodiscard]] virtual environment_spec spec() const = 0;
  /// Begins an episode, and returns its first observation.
  virtual std::vector<float> reset(std::uint64_t seed) = 0;
  virtual step_result step(const agent_action& action) = 0;
  /// For `strategy.action_mask`: which discrete actions the latest observation allows.
  [[nodiscard]] virtual std::vector<bool> action_mask() const { return {}; }
  /// The first call to an instance in which a node trains. Those for evaluation do not get it.
  virtual void assign_to_node(std::size_t /*node*/) {}
};

/// An environment with further agents, which follow the learner's policy with discrete actions.
/// The learner does not train on their experience.
class shared_environment : public environment {
 public:
  /// Shape: other agents × observations.
  [[nodiscard]] virtual std::vector<float> observe_others() const = 0;
  /// Sets the actions that the other agents take in the next step.
  virtual void command_others(std::span<const std::uint32_t> actions) = 0;
};

/// May be called from several threads at once.
using environment_factory = std::function<std::unique_ptr<environment>()>;

/// Returns `states` zeros with a 1 at `state`. Throws: std::out_of_range.
std::vector<float> one_hot(std::size_t state, std::size_t states);

/// Such as "16 states and 4 actions". The text differs if the spaces do.
std::string describe_spaces(const environment_spec& spec);

/// Returns why no learner can use this specification, if there is a reason.
std::optional<std::string> find_spec_fault(const environment_spec& spec);

}  // namespace starling::optimizers
