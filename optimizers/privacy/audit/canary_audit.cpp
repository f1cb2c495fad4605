#include "optimizers/privacy/audit/canary_audit.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <numeric>
#include <stdexcept>
#include <utility>
#include <vector>

#include "optimizers/core/federated/wrapping_strategy.hpp"
#include "optimizers/privacy/audit/canary_model.hpp"
#include "optimizers/privacy/training/private_learner.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t canaries_max = std::size_t{1} << 24U;
/// One canary in this many is guessed to be included, and as many to be excluded.
constexpr std::size_t canaries_per_guess = 40;

/// Returns the indices of `values` from the smallest to the largest.
std::vector<std::size_t> ascending_order(const std::vector<double>& values) {
  std::vector<std::size_t> order(values.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return values[i]; });
  return order;
}

/// Returns all parameters, those first whose gradients on some real batches are smallest.
std::vector<std::size_t> quietest_parameters(const learning_task& task, std::uint64_t seed) {
  constexpr std::size_t batches_max = 32;
  shuffled_batches batches(task.examples.size(), 64, seed);
  std::vector<double> activity(task.learned->dimension());
  std::vector<float> inputs;
  std::vector<float> targets;
  std::vector<float> gradient(activity.size());
  for (std::size_t i = 0; i < std::min(batches_max, batches.per_epoch()); ++i) {
    gather(task.examples, batches.next(), inputs, targets);
    task.learned->gradient(task.start.values(), {inputs, targets}, gradient);
    for (std::size_t k = 0; k < gradient.size(); ++k) {
      if (std::isfinite(gradient[k])) activity[k] += static_cast<double>(std::abs(gradient[k]));
    }
  }
  return ascending_order(activity);
}

canary_guesses guess_canaries(const std::vector<double>& scores,
                              const std::vector<std::size_t>& included) {
  const auto order = ascending_order(scores);
  const std::size_t each_end = (order.size() + canaries_per_guess - 2) / canaries_per_guess;
  canary_guesses outcome{.canaries = order.size(), .guesses = 2 * each_end};
  for (std::size_t i = 0; i < each_end; ++i) {
    if (!std::ranges::binary_search(included, order[i])) ++outcome.correct;
    if (std::ranges::binary_search(included, order[order.size() - 1 - i])) ++outcome.correct;
  }
  return outcome;
}

}  // namespace

canary_audit_result run_canary_audit(const starling::strategy::gradient& how, learning_task task,
                                     private_options privacy, const canary_audit_options& options) {
  if (const auto why = check_private_training(*task.learned, how, privacy)) {
    throw std::invalid_argument(why->key + ": " + why->reason);
  }
  auto parameters = quietest_parameters(task, messages::substream(options.seed, "audit batches"));
  parameters.resize(std::min({parameters.size(), options.canaries, canaries_max}));
  messages::random_source random(messages::substream(options.seed, "canaries"));
  const auto size = static_cast<float>(10 * privacy.clip);
  std::vector<gradient_canary> canaries;
  std::vector<std::size_t> included;
  for (const std::size_t parameter : parameters) {
    if (random.below(2) == 0) included.push_back(canaries.size());
    canaries.push_back({parameter, random.below(2) == 0 ? size : -size});
  }
  const messages::tensor start = task.start;
  task.learned = std::make_shared<const canary_model>(task.learned, canaries);
  task.examples = with_canaries(task.examples, included);
  const auto make = [&how](learning_task own, const learner_options& o) {
    return make_learner(how, std::move(own), o);
  };
  const auto learner = make_private_learner(make, how, std::move(task), {}, std::move(privacy));
  for (messages::round_number round{1}; round.value <= options.rounds; ++round) {
    go_on_from(*learner, learner->propose(round).parameters, round);
  }
  const messages::tensor end = learner->parameters();
  std::vector<double> scores;
  for (const gradient_canary& canary : canaries) {
    const float moved = start.values()[canary.parameter] - end.values()[canary.parameter];
    scores.push_back(std::isfinite(moved) ? static_cast<double>(moved * canary.value) : 0);
  }
  const canary_guesses outcome = guess_canaries(scores, included);
  return {outcome, audited_epsilon(outcome, options.delta, options.confidence)};
}

}  // namespace starling::optimizers
