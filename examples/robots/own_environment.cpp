// An environment of your own, with a continuous action: a cart learns to park at the origin.

#include <iostream>
#include <starling/starling.hpp>

using namespace starling;

class parking final : public optimizers::environment {
 public:
  [[nodiscard]] optimizers::environment_spec spec() const override {
    return {.observations = 2, .action_low = {-1}, .action_high = {1}, .max_steps = 50};
  }

  std::vector<float> reset(std::uint64_t seed) override {
    position_ = static_cast<float>(messages::random_source(seed).uniform(-1, 1));
    velocity_ = 0;
    return {position_, velocity_};
  }

  optimizers::step_result step(const optimizers::agent_action& action) override {
    velocity_ += 0.2F * action.values[0];
    position_ += 0.2F * velocity_;
    return {.observation = {position_, velocity_},
            .reward = -std::abs(position_),
            .success = std::abs(position_) < 0.1F};
  }

 private:
  float position_ = 0;
  float velocity_ = 0;
};

int main() {
  const auto swarm = swarm_builder().nodes(4).topology(topology::ring{}).build();
  const auto result =
      swarm.learn([] { return std::make_unique<parking>(); }, strategy::ppo{.discount = 0.9F})
          .max_rounds(30)
          .until_accuracy(1)
          .virtual_time()
          .run();
  std::cout << "parked in " << 100 * result.accuracy << " % of the episodes after " << result.rounds
            << " rounds\n";
  return result.accuracy == 1 ? 0 : 1;
}
