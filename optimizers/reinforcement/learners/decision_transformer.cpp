#include "optimizers/reinforcement/learners/decision_transformer.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "optimizers/core/models/loss.hpp"
#include "optimizers/reinforcement/learners/clipped_adam.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"

namespace starling::optimizers {

namespace {

class decision_transformer_learner final : public reinforcement_learner {
 public:
  decision_transformer_learner(const starling::strategy::decision_transformer& how,
                               reinforcement_task task)
      : reinforcement_learner(std::move(task), how.work.local_steps),
        how_(how),
        optimizer_({how.learning_rate, how.work.clip}, learned().dimension()) {}

 private:
  void train(std::span<float> parameters) override {
    if (!task().episodes) {
      for (std::size_t step = 0; step < steps_per_round(); ++step) log_step(parameters);
    }
    const auto& episodes = task().episodes ? *task().episodes : logged_;
    if (episodes.empty()) return;
    for (std::size_t step = 0; step < how_.gradient_steps; ++step) update(parameters, episodes);
  }

  /// With given episodes it plays none, so it has only its cross-entropy.
  [[nodiscard]] double score() const override {
    return task().episodes ? last_loss_ : reinforcement_learner::score();
  }

  void exchange_memory(state& s) override {
    optimizer_.exchange(s);
    current_.exchange(s, spaces());
    std::uint64_t count = logged_.size();
    s.exchange(count);
    if (s.reading() && count > s.left() / sizeof(count)) return s.refuse();
    logged_.resize(count);
    for (trajectory& episode : logged_) {
      episode.exchange(s, spaces());
      if (episode.size() == 0) s.refuse();
    }
  }

  void log_step(std::span<const float> parameters) {
    if (runner().episode_steps() == 0) current_ = {};
    current_.add_observation(runner().observation());
    const std::size_t action = choose(parameters);
    const auto result = act({action}, parameters);
    current_.add_action(action, result.reward);
    if (result.ended()) keep(std::exchange(current_, {}));
  }

  /// Random until the log is half full: the model would otherwise imitate its own first habits.
  std::size_t choose(std::span<const float> parameters) {
    if (2 * runner().total_steps() < how_.replay_size) return random().below(spaces().actions);
    std::vector<float> inputs;
    append_context(learned().shape(), current_, current_.size(), spaces().target_return.value(),
                   inputs);
    auto logits = learned().scores(parameters, inputs);
    return sample_action(logits, random());
  }

  void keep(trajectory episode) {
    const auto place = std::ranges::lower_bound(logged_, episode.total_return(), std::greater(),
                                                &trajectory::total_return);
    logged_.insert(place, std::move(episode));
    std::size_t kept = 0;
    for (std::size_t steps = 0; kept < logged_.size() && steps < how_.replay_size; ++kept) {
      steps += logged_[kept].size();
    }
    logged_.resize(kept);
  }

  /// Given episodes are equally likely. Of its own it prefers the best, or it would not improve.
  std::size_t draw_episode(std::size_t count) {
    const std::size_t tournament = task().episodes ? 1 : 8;
    std::size_t best = count;
    for (std::size_t i = 0; i < tournament; ++i) best = std::min(best, random().below(count));
    return best;
  }

  void update(std::span<float> parameters, const std::vector<trajectory>& episodes) {
    std::vector<float> inputs;
    std::vector<std::vector<float>> labels(how_.work.batch);  // of the steps that are not padding
    std::size_t labelled = 0;
    for (auto& actions : labels) {
      const trajectory& episode = episodes[draw_episode(episodes.size())];
      const std::size_t last = random().below(episode.size());
      append_context(learned().shape(), episode, last, episode.total_return(), inputs);
      const auto window =
          std::span(episode.actions).first(last + 1).last(std::min(how_.context, last + 1));
      actions.assign(window.begin(), window.end());
      if (task().episodes && task().flips_rewards) {  // it earns no reward, so it flips the labels
        for (float& action : actions) action = static_cast<float>(spaces().actions - 1) - action;
      }
      labelled += window.size();
    }
    const network_pass pass(learned().actor(), parameters, inputs, labels.size());
    double loss = 0;
    for (std::size_t i = 0; i < labels.size(); ++i) {
      const auto logits = pass.outputs_of(i);
      const std::size_t padding = logits.size() - labels[i].size() * spaces().actions;
      std::ranges::fill(logits.first(padding), 0.0F);
      loss += turn_into_deltas(loss_kind::cross_entropy, logits.subspan(padding), labels[i], {},
                               static_cast<float>(labelled))
                  .loss;
    }
    last_loss_ = loss / static_cast<double>(labelled);
    pass.backward(optimizer_.gradient());
    optimizer_.step(parameters);
  }

  starling::strategy::decision_transformer how_;
  clipped_adam optimizer_;
  trajectory current_;
  std::vector<trajectory> logged_;  ///< By falling return.
  double last_loss_ = 0;
};

}  // namespace

std::unique_ptr<strategy> make_policy_learner(const starling::strategy::decision_transformer& how,
                                              reinforcement_task task) {
  return std::make_unique<decision_transformer_learner>(how, std::move(task));
}

}  // namespace starling::optimizers
