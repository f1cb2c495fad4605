#include "optimizers/reinforcement/learners/tabular.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "optimizers/reinforcement/sized_state.hpp"

namespace starling::optimizers {

namespace {

class tabular_learner : public reinforcement_learner {
 public:
  template <class Options>
  tabular_learner(const Options& how, reinforcement_task task)
      : reinforcement_learner(std::move(task), how.work.local_steps),
        rate_(how.learning_rate),
        discount_(how.discount),
        exploration_(how.exploration) {}

 protected:
  /// Takes one step in the environment, and learns from it.
  virtual void learn_step(std::span<float> values) = 0;

  [[nodiscard]] std::size_t table_size() const { return spaces().observations * spaces().actions; }
  /// Where the values of a one-hot state begin in a table.
  [[nodiscard]] std::size_t row_of(std::span<const float> seen) const {
    return static_cast<std::size_t>(std::ranges::find(seen, 1.0F) - seen.begin()) *
           spaces().actions;
  }
  /// The cell with the highest value for a state.
  std::size_t best_cell(std::span<const float> table, std::span<const float> seen) {
    const std::size_t row = row_of(seen);
    const auto values = table.subspan(row, spaces().actions);
    return row + runner().best_allowed({values.begin(), values.end()});
  }

  /// ε-greedy. Ties are broken at random, or an empty table would always give the first action.
  std::size_t choose(std::span<const float> values, std::span<const float> seen) {
    if (random().uniform() < static_cast<double>(exploration_))
      return runner().random_allowed(random());
    auto scores = learned().scores(values, seen);
    apply_action_mask(scores, runner().action_mask());
    std::size_t chosen = best_action(scores);
    std::size_t ties = 1;
    for (std::size_t action = chosen + 1; action < scores.size(); ++action) {
      if (scores[action] == scores[chosen] && random().below(++ties) == 0) chosen = action;
    }
    return chosen;
  }

  /// The one-step estimate of the return. It bootstraps at a truncation, too.
  [[nodiscard]] float target(const step_result& result, float next_value) const {
    return static_cast<float>(result.reward) + (result.terminated ? 0 : discount_ * next_value);
  }

  float rate_;
  float discount_;

 private:
  void train(std::span<float> values) final {
    for (std::size_t step = 0; step < steps_per_round(); ++step) learn_step(values);
  }

  float exploration_;
};

/// With two tables, a random one is updated: it selects the next action, and the other values it.
class q_learner final : public tabular_learner {
 public:
  using tabular_learner::tabular_learner;

 private:
  void learn_step(std::span<float> values) override {
    auto updated = values.first(table_size());
    auto other = values.last(table_size());
    if (values.size() > table_size() && random().below(2) == 0) std::swap(updated, other);
    const std::size_t action = choose(values, runner().observation());
    float& value = updated[row_of(runner().observation()) + action];
    const auto result = act({action}, values);
    value += rate_ * (target(result, other[best_cell(updated, result.observation)]) - value);
  }
  void exchange_memory(state& /*s*/) override {}
};

/// SARSA(λ); plain SARSA has λ = 0.
class sarsa_learner final : public tabular_learner {
 public:
  template <class Options>
  sarsa_learner(const Options& how, float lambda, reinforcement_task task)
      : tabular_learner(how, std::move(task)), lambda_(lambda) {}

 private:
  struct trace {
    std::uint32_t cell = 0;
    float eligibility = 0;
  };

  void learn_step(std::span<float> values) override {
    if (runner().episode_steps() == 0) {
      traces_.clear();
      action_ = choose(values, runner().observation());
    }
    const auto cell = static_cast<std::uint32_t>(row_of(runner().observation()) + action_);
    const auto result = act({action_}, values);
    action_ = choose(values, result.observation);
    const float error = target(result, values[row_of(result.observation) + action_]) - values[cell];

    constexpr float eligibility_min = 1e-4F;
    std::erase_if(traces_, [cell](const trace& one) {
      return one.cell == cell || one.eligibility < eligibility_min;
    });
    traces_.push_back({cell, 1});
    for (trace& one : traces_) {
      values[one.cell] += rate_ * error * one.eligibility;
      one.eligibility *= discount_ * lambda_;
    }
  }

  void exchange_memory(state& s) override {
    s.exchange(action_);
    exchange_sized(s, traces_);
    const auto outside = [this](const trace& one) { return one.cell >= table_size(); };
    if (action_ >= spaces().actions || std::ranges::any_of(traces_, outside)) s.refuse();
  }

  float lambda_;
  std::uint64_t action_ = 0;  ///< Chosen for the next step.
  std::vector<trace> traces_;
};

class monte_carlo_learner final : public tabular_learner {
 public:
  using tabular_learner::tabular_learner;

 private:
  void learn_step(std::span<float> values) override {
    if (runner().episode_steps() == 0) {
      cells_.clear();
      rewards_.clear();
    }
    const std::size_t action = choose(values, runner().observation());
    cells_.push_back(static_cast<std::uint32_t>(row_of(runner().observation()) + action));
    const auto result = act({action}, values);
    rewards_.push_back(static_cast<float>(result.reward));
    if (!result.ended()) return;

    float ahead = result.terminated ? 0 : values[best_cell(values, result.observation)];
    std::map<std::uint32_t, float> first_visits;
    for (std::size_t t = cells_.size(); t-- > 0;) {
      ahead = rewards_[t] + discount_ * ahead;
      first_visits[cells_[t]] = ahead;
    }
    for (const auto& [cell, earned] : first_visits) values[cell] += rate_ * (earned - values[cell]);
  }

  void exchange_memory(state& s) override {
    exchange_indices(s, cells_, table_size());
    exchange_sized(s, rewards_);
    if (cells_.size() != rewards_.size()) s.refuse();
  }

  // Of the episode in progress, which may span rounds.
  std::vector<std::uint32_t> cells_;
  std::vector<float> rewards_;
};

}  // namespace

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::q_learning& how,
                                              reinforcement_task task) {
  return std::make_unique<q_learner>(how, std::move(task));
}

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::sarsa& how,
                                              reinforcement_task task) {
  return std::make_unique<sarsa_learner>(how, 0.0F, std::move(task));
}

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::double_q& how,
                                              reinforcement_task task) {
  return std::make_unique<q_learner>(how, std::move(task));
}

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::monte_carlo& how,
                                              reinforcement_task task) {
  return std::make_unique<monte_carlo_learner>(how, std::move(task));
}

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::td_lambda& how,
                                              reinforcement_task task) {
  return std::make_unique<sarsa_learner>(how, how.lambda, std::move(task));
}

}  // namespace starling::optimizers
