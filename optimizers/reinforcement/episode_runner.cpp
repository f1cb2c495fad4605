#include "optimizers/reinforcement/episode_runner.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <stdexcept>
#include <string>
#include <utility>

#include "messages/types/random.hpp"
#include "optimizers/reinforcement/sized_state.hpp"

namespace starling::optimizers {

episode_runner::episode_runner(environment_factory make, environment_spec spec, std::uint64_t seed)
    : make_(std::move(make)), spec_(std::move(spec)), seed_(seed) {}

std::span<const float> episode_runner::observation() {
  ensure_episode();
  return observation_;
}

std::size_t episode_runner::episode_steps() {
  ensure_episode();
  return steps_;
}

std::vector<float> episode_runner::observe_others() {
  ensure_episode();
  return shared_ == nullptr ? std::vector<float>() : shared_->observe_others();
}

step_result episode_runner::step(agent_action action, std::span<const std::uint32_t> others) {
  ensure_episode();
  for (std::size_t i = 0; i < action.values.size(); ++i) {
    // A diverged policy must not send NaN to an actuator.
    const float value = std::isfinite(action.values[i]) ? action.values[i] : 0;
    values_.push_back(std::clamp(value, spec_.action_low[i], spec_.action_high[i]));
  }
  action.values = std::span(values_).last(action.values.size());
  indices_.push_back(static_cast<std::uint32_t>(action.index));
  indices_.insert(indices_.end(), others.begin(), others.end());
  if (shared_ != nullptr) shared_->command_others(others);

  step_result result = world_->step(action);
  check(result.observation, "step");
  if (!std::isfinite(static_cast<float>(result.reward))) {
    throw std::runtime_error("the environment's step returned a reward that is not finite");
  }
  if (!result.terminated) read_mask();
  ++total_steps_;
  if (++steps_ >= spec_.max_steps) result.truncated = true;
  return_ += result.reward;
  observation_ = result.observation;
  if (result.ended()) {
    constexpr std::size_t recent_max = 20;
    if (recent_returns_.size() >= recent_max) recent_returns_.erase(recent_returns_.begin());
    recent_returns_.push_back(return_);
    observation_.clear();
  }
  return result;
}

double episode_runner::recent_return() const {
  if (recent_returns_.empty()) return return_;
  return std::accumulate(recent_returns_.begin(), recent_returns_.end(), 0.0) /
         static_cast<double>(recent_returns_.size());
}

void episode_runner::exchange(state& s) {
  s.exchange(episodes_);
  s.exchange(total_steps_);
  exchange_sized(s, recent_returns_);
  exchange_sized(s, observation_);
  s.exchange(steps_);
  s.exchange(return_);
  exchange_indices(s, indices_, std::max<std::size_t>(1, spec_.actions));
  exchange_sized(s, values_);
  if (!s.reading()) return;
  if (indices_.size() < steps_ || values_.size() != steps_ * spec_.action_low.size()) s.refuse();
  world_.reset();
  shared_ = nullptr;
}

void episode_runner::ensure_episode() {
  if (!world_) {
    create_environment();
    if (!observation_.empty() && !replay()) observation_.clear();
  }
  if (!observation_.empty()) return;
  auto first = world_->reset(messages::substream(seed_, "episode", ++episodes_));
  check(first, "reset");
  read_mask();
  observation_ = std::move(first);
  steps_ = 0;
  return_ = 0;
  indices_.clear();
  values_.clear();
}

void episode_runner::create_environment() {
  world_ = make_();
  if (!world_) throw std::runtime_error("the factory returned no environment");
  shared_ = dynamic_cast<shared_environment*>(world_.get());
}

bool episode_runner::replay() {
  if (!spec_.replayable) return false;
  auto seen = world_->reset(messages::substream(seed_, "episode", episodes_));
  const std::size_t others =
      shared_ == nullptr ? 0 : shared_->observe_others().size() / spec_.observations;
  if (indices_.size() != steps_ * (1 + others)) return false;
  const std::size_t width = spec_.action_low.size();
  for (std::size_t t = 0; t < steps_; ++t) {
    const auto chosen = std::span(indices_).subspan(t * (1 + others), 1 + others);
    if (shared_ != nullptr) shared_->command_others(chosen.subspan(1));
    auto result = world_->step({chosen.front(), std::span(values_).subspan(t * width, width)});
    if (result.ended()) return false;
    seen = std::move(result.observation);
  }
  check(seen, "step");
  read_mask();
  return seen == observation_;
}

void episode_runner::check(std::span<const float> seen, const char* call) const {
  const auto reject = [call](const std::string& what) {
    throw std::runtime_error(std::string("the environment's ") + call +
                             " returned an observation " + what);
  };
  if (seen.size() != spec_.observations) {
    reject("of " + std::to_string(seen.size()) + " numbers, not " +
           std::to_string(spec_.observations));
  }
  if (!std::ranges::all_of(seen, [](float x) { return std::isfinite(x); }))
    reject("that is not finite");
  if (spec_.discrete_states && (std::ranges::count(seen, 1.0F) != 1 ||
                                std::ranges::count(seen, 0.0F) + 1 != std::ssize(seen))) {
    reject("that is not one-hot, although its states are discrete");
  }
}

void apply_action_mask(std::span<float> scores, std::span<const std::uint8_t> allowed) {
  for (std::size_t action = 0; action < allowed.size(); ++action) {
    if (allowed[action] == 0) scores[action] = -1e30F;  // finite, so that 0 times it is 0
  }
}

std::size_t episode_runner::best_allowed(std::vector<float> scores) const {
  apply_action_mask(scores, mask_);
  return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

std::size_t episode_runner::random_allowed(messages::random_source& random) const {
  for (;;) {
    if (const auto action = random.below(spec_.actions); mask_.empty() || mask_[action] != 0)
      return action;
  }
}

void episode_runner::read_mask() {
  if (!spec_.masks_actions) return;
  const auto allowed = world_->action_mask();
  mask_.assign(allowed.begin(), allowed.end());
  if (mask_.size() == spec_.actions && std::ranges::count(mask_, 1) > 0) return;
  throw std::runtime_error("strategy.action_mask: the environment must give a mask of " +
                           std::to_string(spec_.actions) + " actions that allows at least one");
}

}  // namespace starling::optimizers
