#include "optimizers/reinforcement/learners/reinforcement_learner.hpp"

#include <utility>

#include "messages/assertion.hpp"
#include "messages/types/change_mark.hpp"
#include "optimizers/core/models/loss.hpp"

namespace starling::optimizers {

std::size_t sample_action(std::span<float> logits, messages::random_source& random) {
  turn_into_probabilities(logits);
  double rest = random.uniform();
  for (std::size_t action = 0; action + 1 < logits.size(); ++action) {
    rest -= static_cast<double>(logits[action]);
    if (rest < 0) return action;
  }
  return logits.back() > 0 ? logits.size() - 1 : best_action(logits);
}

reinforcement_learner::reinforcement_learner(reinforcement_task task, std::size_t steps_per_round)
    : task_(std::move(task)),
      steps_per_round_(steps_per_round),
      adopted_(task_.start),
      runner_(task_.make_environment, spaces(), task_.seed),
      random_(messages::substream(task_.seed, "learner")) {}

proposal reinforcement_learner::propose(messages::round_number /*round*/) {
  messages::tensor trained(adopted_.values());
  const auto values = trained.mutate();
  train(values);
  for (std::size_t i = 0; task_.marks_changes && i < values.size(); ++i)
    values[i] = messages::with_change_mark(values[i], values[i] != adopted_.values()[i]);
  return {.parameters = std::move(trained),
          .base = adopted_,
          .samples = {steps_per_round_},
          .score = score()};
}

void reinforcement_learner::adopt(const messages::combination& heard,
                                  messages::round_number /*round*/) {
  STARLING_ASSERT(heard.parameters.size() == adopted_.size(),
                  "the aggregate has another number of parameters than the policy");
  adopted_ = heard.parameters;
}

bool reinforcement_learner::exchange(state& s) {
  s.exchange(adopted_.mutate());
  s.exchange(random_);
  runner_.exchange(s);
  exchange_memory(s);
  return true;
}

step_result reinforcement_learner::act(const agent_action& action,
                                       std::span<const float> parameters) {
  // The others act as they will once the policy is deployed: without exploration.
  const auto others = learned().best_actions(parameters, runner_.observe_others());
  step_result result = runner_.step(action, others);
  if (task_.flips_rewards) result.reward = -result.reward;
  return result;
}

}  // namespace starling::optimizers
