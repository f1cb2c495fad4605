#include "optimizers/reinforcement/environments/cart_pole.hpp"

#include <cmath>
#include <numbers>

#include "messages/types/random.hpp"

namespace starling::optimizers {

environment_spec cart_pole::spec() const {
  return {.observations = now_.size(),
          .actions = 2,
          .max_steps = options_.max_steps,
          .target_return = static_cast<double>(options_.max_steps),
          .observation_names = {"position", "velocity", "angle", "angular_velocity"},
          .action_names = {"left", "right"}};
}

std::vector<float> cart_pole::reset(std::uint64_t seed) {
  constexpr double spread = 0.05;
  messages::random_source random(seed);
  for (double& coordinate : now_) coordinate = random.uniform(-spread, spread);
  return observe();
}

std::vector<float> cart_pole::reset_to(const coordinates& start) {
  now_ = start;
  return observe();
}

step_result cart_pole::step(const agent_action& action) {
  constexpr double gravity = 9.8;
  constexpr double pole_mass = 0.1;
  constexpr double total_mass = pole_mass + 1;
  constexpr double half_length = 0.5;
  constexpr double pole_moment = pole_mass * half_length;
  constexpr double push = 10;
  constexpr double seconds = 0.02;
  constexpr double position_max = 2.4;
  constexpr double angle_max = 12 * std::numbers::pi / 180;

  auto& [position, velocity, angle, spin] = now_;
  const double force = action.index == 1 ? push : -push;
  const double cosine = std::cos(angle);
  const double sine = std::sin(angle);
  const double drive = (force + pole_moment * (spin * spin) * sine) / total_mass;
  const double angular_acceleration =
      (gravity * sine - cosine * drive) /
      (half_length * (4.0 / 3.0 - pole_mass * (cosine * cosine) / total_mass));
  const double acceleration = drive - pole_moment * angular_acceleration * cosine / total_mass;
  position += seconds * velocity;
  velocity += seconds * acceleration;
  angle += seconds * spin;
  spin += seconds * angular_acceleration;
  const bool fell = std::abs(position) > position_max || std::abs(angle) > angle_max;
  return {.observation = observe(), .reward = 1, .terminated = fell, .success = !fell};
}

}  // namespace starling::optimizers
