#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <variant>
#include <vector>

// The environments and learners of reinforcement learning. Defaults are those of the swarm file;
// docs/reference/reinforcement.md defines each.

namespace starling::environment {

/// The swarm does not learn from reward.
struct none {};
/// A walk from one corner of a square grid to the opposite one.
struct grid {
  std::size_t side = 5;
  double slip = 0.1;  ///< The probability that a random move replaces the chosen one.
  std::size_t max_steps = 100;
};
/// Gymnasium's CartPole-v1.
struct cart_pole {
  std::size_t max_steps = 500;
};
/// Disc-shaped robots that drive to their goals in a square arena.
struct robots {
  std::size_t count = 10;
  double arena = 8;  ///< The length of a side, in metres.
  std::size_t max_steps = 150;
  std::size_t evaluation_steps = 3000;
};
/// An environment of Gymnasium's registry. Only the Python package can create it.
struct gymnasium {
  std::string id;
  std::size_t max_steps = 0;  ///< 0: the limit with which it is registered.
  std::string kwargs = "{}";  ///< For `gymnasium.make`, as a JSON object.
};
using options = std::variant<none, grid, cart_pole, robots, gymnasium>;

}  // namespace starling::environment

namespace starling::strategy {

struct tabular_work {
  std::size_t local_steps = 256;  ///< Environment steps per round, here and below.
};
struct q_learning {
  float learning_rate = 0.2F;
  float discount = 0.99F;
  float exploration = 0.1F;  ///< The probability of a random action.
  tabular_work work{};
  bool action_mask = false;
};
struct sarsa {
  float learning_rate = 0.2F;
  float discount = 0.99F;
  float exploration = 0.1F;
  tabular_work work{};
  bool action_mask = false;
};
struct double_q {
  float learning_rate = 0.2F;
  float discount = 0.99F;
  float exploration = 0.1F;
  tabular_work work{};
  bool action_mask = false;
};
/// First-visit Monte Carlo control with a constant step size.
struct monte_carlo {
  float learning_rate = 0.1F;
  float discount = 0.99F;
  float exploration = 0.1F;
  tabular_work work{};
  bool action_mask = false;
};
/// TD(λ) on action values, also called SARSA(λ), with replacing traces.
struct td_lambda {
  float learning_rate = 0.1F;
  float discount = 0.99F;
  float exploration = 0.1F;
  float lambda = 0.8F;
  tabular_work work{};
  bool action_mask = false;
};

struct actor_critic_work {
  std::size_t local_steps = 256;
  std::size_t batch = 32;  ///< Environment steps per gradient step.
  float clip = 0.5F;       ///< The maximum L2 norm of a gradient, here and below; 0: any.
};
/// Advantage actor-critic (A2C).
struct actor_critic {
  float learning_rate = 0.002F;
  float discount = 0.99F;
  float lambda = 0.95F;  ///< Of generalised advantage estimation.
  float entropy = 0.01F;
  float value_weight = 0.5F;
  std::vector<std::size_t> hidden_layers{64, 64};
  actor_critic_work work{};
  bool action_mask = false;
};

struct ppo_work {
  std::size_t local_steps = 2048;
  std::size_t batch = 64;
  float clip = 0.5F;
};
/// Proximal policy optimization, with the defaults of Stable-Baselines3.
struct ppo {
  float learning_rate = 0.0003F;
  float discount = 0.99F;
  float lambda = 0.95F;
  float entropy = 0;
  float value_weight = 0.5F;
  float clip_range = 0.2F;
  std::size_t epochs = 10;
  std::vector<std::size_t> hidden_layers{64, 64};
  ppo_work work{};
  bool action_mask = false;
};

struct dqn_work {
  std::size_t local_steps = 256;
  std::size_t batch = 64;
  float clip = 10;
};
/// Deep Q-learning with a replay buffer, a target network and double Q targets.
struct dqn {
  float learning_rate = 0.001F;
  float discount = 0.99F;
  float exploration = 0.05F;
  std::size_t exploration_steps = 5000;  ///< In which exploration falls from 1 to its value.
  std::size_t replay_size = 50'000;      ///< In environment steps, as is `target_interval`.
  std::size_t target_interval = 256;
  std::size_t gradient_steps = 64;  ///< Per round.
  std::vector<std::size_t> hidden_layers{64, 64};
  dqn_work work{};
  bool action_mask = false;
};

struct decision_transformer_work {
  std::size_t local_steps = 256;  ///< Unused with a file of episodes.
  std::size_t batch = 32;
  float clip = 1;
};
/// A transformer that predicts the actions of logged episodes from their remaining return.
struct decision_transformer {
  float learning_rate = 0.002F;
  std::filesystem::path episodes{};       ///< A table of steps; empty: each node logs its own.
  std::optional<double> target_return{};  ///< None: that of the environment.
  std::size_t replay_size = 4000;         ///< Steps of its best episodes that a node keeps.
  std::size_t gradient_steps = 16;
  std::size_t context = 4;  ///< Steps that it sees at once.
  std::size_t width = 32;
  std::size_t heads = 2;
  std::size_t blocks = 1;
  decision_transformer_work work{};
};

using reinforcement = std::variant<q_learning, sarsa, double_q, monte_carlo, td_lambda,
                                   actor_critic, dqn, ppo, decision_transformer>;

}  // namespace starling::strategy
