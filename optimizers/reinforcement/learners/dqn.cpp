#include "optimizers/reinforcement/learners/dqn.hpp"

#include <algorithm>
#include <utility>

#include "optimizers/reinforcement/learners/clipped_adam.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"
#include "optimizers/reinforcement/sized_state.hpp"

namespace starling::optimizers {

namespace {

class dqn_learner final : public reinforcement_learner {
 public:
  dqn_learner(const starling::strategy::dqn& how, reinforcement_task task)
      : reinforcement_learner(std::move(task), how.work.local_steps),
        how_(how),
        optimizer_({how.learning_rate, how.work.clip}, learned().dimension()),
        target_(learned().dimension()) {}

 private:
  struct transition {
    std::uint32_t action = 0;
    float reward = 0;
    float discount = 0;  ///< 0 if the episode terminated.
  };

  /// The gradient steps are spread evenly between the environment steps.
  void train(std::span<float> parameters) override {
    std::size_t updates = 0;
    for (std::size_t step = 1; step <= steps_per_round(); ++step) {
      if (runner().total_steps() % how_.target_interval == 0)
        std::ranges::copy(parameters, target_.begin());
      explore(parameters);
      for (; updates < step * how_.gradient_steps / steps_per_round(); ++updates)
        update(parameters);
    }
  }

  void exchange_memory(state& s) override {
    optimizer_.exchange(s);
    s.exchange(target_);
    exchange_sized(s, transitions_);
    exchange_sized(s, observations_);
    if (spaces().masks_actions) {
      exchange_sized(s, next_masks_);
      if (next_masks_.size() != transitions_.size() * spaces().actions) s.refuse();
    }
    const auto unknown = [this](const transition& one) { return one.action >= spaces().actions; };
    if (transitions_.size() != std::min<std::size_t>(runner().total_steps(), how_.replay_size) ||
        observations_.size() != 2 * transitions_.size() * spaces().observations ||
        std::ranges::any_of(transitions_, unknown)) {
      s.refuse();
    }
  }

  std::span<std::uint8_t> next_mask(std::size_t slot) {
    const std::size_t width = spaces().masks_actions ? spaces().actions : 0;
    return std::span(next_masks_).subspan(slot * width, width);
  }

  double exploration_now() {
    const auto last = static_cast<double>(how_.exploration);
    if (runner().total_steps() >= how_.exploration_steps) return last;
    const double done =
        static_cast<double>(runner().total_steps()) / static_cast<double>(how_.exploration_steps);
    return 1 + done * (last - 1);
  }

  void explore(std::span<const float> parameters) {
    const std::size_t width = spaces().observations;
    const std::size_t slot = runner().total_steps() % how_.replay_size;
    if (slot == transitions_.size()) {
      transitions_.emplace_back();
      observations_.resize(observations_.size() + 2 * width);
    }
    const auto seen = runner().observation();
    std::ranges::copy(seen, &observations_[2 * slot * width]);
    const std::size_t action = random().uniform() < exploration_now()
                                   ? runner().random_allowed(random())
                                   : runner().best_allowed(learned().scores(parameters, seen));
    const auto result = act({action}, parameters);
    std::ranges::copy(result.observation, &observations_[(2 * slot + 1) * width]);
    const auto mask = runner().action_mask();
    next_masks_.resize(transitions_.size() * mask.size());
    std::ranges::copy(mask, next_mask(slot).begin());
    transitions_[slot] = {static_cast<std::uint32_t>(action), static_cast<float>(result.reward),
                          result.terminated ? 0 : how_.discount};
  }

  void update(std::span<float> parameters) {
    const std::size_t width = spaces().observations;
    const std::size_t count = how_.work.batch;
    std::vector<transition> drawn(count);
    std::vector<std::uint8_t> masks;
    std::vector<float> before(count * width);
    std::vector<float> after(count * width);
    for (std::size_t i = 0; i < count; ++i) {
      const std::size_t slot = random().below(transitions_.size());
      drawn[i] = transitions_[slot];
      std::ranges::copy(next_mask(slot), std::back_inserter(masks));
      std::copy_n(&observations_[2 * slot * width], width, &before[i * width]);
      std::copy_n(&observations_[(2 * slot + 1) * width], width, &after[i * width]);
    }
    auto next_scores = learned().scores(parameters, after);
    apply_action_mask(next_scores, masks);
    const auto next_values = learned().scores(target_, after);
    const network_pass pass(learned().actor(), parameters, before, count);
    for (std::size_t i = 0; i < count; ++i) {
      const auto values = pass.outputs_of(i);
      const std::size_t row = i * values.size();
      const float next =
          next_values[row + best_action(std::span(next_scores).subspan(row, values.size()))];
      const float error = values[drawn[i].action] - drawn[i].reward - drawn[i].discount * next;
      std::ranges::fill(values, 0.0F);
      values[drawn[i].action] = error / static_cast<float>(count);
    }
    pass.backward(optimizer_.gradient());
    optimizer_.step(parameters);
  }

  starling::strategy::dqn how_;
  clipped_adam optimizer_;
  std::vector<float> target_;
  // The replay buffer, a ring that grows to `replay_size`.
  std::vector<transition> transitions_;
  std::vector<std::uint8_t> next_masks_;
  std::vector<float> observations_;  ///< For each transition, the one before and the one after.
};

}  // namespace

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::dqn& how,
                                              reinforcement_task task) {
  return std::make_unique<dqn_learner>(how, std::move(task));
}

}  // namespace starling::optimizers
