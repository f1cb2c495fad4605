#include "optimizers/reinforcement/policies/policy.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <stdexcept>
#include <utility>

#include "optimizers/core/models/loss.hpp"
#include "optimizers/reinforcement/policies/network_pass.hpp"
#include "optimizers/reinforcement/policies/policy_networks.hpp"

namespace starling::optimizers {

float policy_shape::return_factor() const {
  return static_cast<float>(1 / std::max(1.0, std::abs(spaces.target_return.value_or(1))));
}

action_scale policy_shape::scale_of_action(std::size_t number) const {
  constexpr float range_max = 1e7F;  // many environments write a huge number for "unbounded"
  const float low = spaces.action_low[number];
  const float high = spaces.action_high[number];
  if (high - low <= range_max) return {low / 2 + high / 2, (high - low) / 2};
  return {std::clamp(0.0F, low, high), 1};
}

std::vector<float> policy_shape::to_actions(std::span<const float> of_actor) const {
  std::vector<float> actions(of_actor.size());
  for (std::size_t i = 0; i < actions.size(); ++i) {
    const std::size_t k = i % outputs();
    const auto [centre, factor] = scale_of_action(k);
    actions[i] =
        std::clamp(centre + factor * of_actor[i], spaces.action_low[k], spaces.action_high[k]);
  }
  return actions;
}

policy_shape policy_shape_for(const starling::strategy::reinforcement& learner,
                              environment_spec spaces) {
  namespace kind = starling::strategy;
  std::visit(
      [&](const auto& how) {
        if constexpr (requires { how.action_mask; }) spaces.masks_actions = how.action_mask;
      },
      learner);
  if (const auto* how = std::get_if<kind::actor_critic>(&learner)) {
    return {policy_kind::actor_critic, std::move(spaces), how->hidden_layers};
  }
  if (const auto* how = std::get_if<kind::ppo>(&learner)) {
    return {policy_kind::actor_critic, std::move(spaces), how->hidden_layers};
  }
  if (const auto* how = std::get_if<kind::dqn>(&learner)) {
    return {policy_kind::q_network, std::move(spaces), how->hidden_layers};
  }
  if (const auto* how = std::get_if<kind::decision_transformer>(&learner)) {
    if (how->target_return) spaces.target_return = how->target_return;
    return {.kind = policy_kind::transformer,
            .spaces = std::move(spaces),
            .context = how->context,
            .width = how->width,
            .heads = how->heads,
            .blocks = how->blocks};
  }
  const bool two_tables = std::holds_alternative<kind::double_q>(learner);
  return {two_tables ? policy_kind::double_table : policy_kind::table, std::move(spaces)};
}

std::size_t best_action(std::span<const float> scores) {
  return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

policy::policy(policy_shape shape)
    : shape_(std::move(shape)),
      actor_(make_actor(shape_)),
      critic_(make_critic(shape_)),
      critic_offset_(actor_->dimension()),
      log_deviation_offset_(critic_offset_ + (critic_ ? critic_->dimension() : 0)) {}

policy::~policy() = default;

std::vector<float> policy::scores(std::span<const float> parameters,
                                  std::span<const float> inputs) const {
  constexpr std::size_t examples_at_once = 64;
  const std::size_t examples = inputs.size() / features();
  const std::size_t width = shape_.outputs();
  std::vector<float> all(examples * width);
  for (std::size_t first = 0; first < examples; first += examples_at_once) {
    const std::size_t count = std::min(examples_at_once, examples - first);
    const network_pass pass(*actor_, parameters, inputs.subspan(first * features()), count);
    for (std::size_t i = 0; i < count; ++i) {
      std::ranges::copy(pass.outputs_of(i).last(width), &all[(first + i) * width]);
    }
  }
  return all;
}

std::vector<std::uint32_t> policy::best_actions(std::span<const float> parameters,
                                                std::span<const float> inputs) const {
  const auto all = scores(parameters, inputs);
  const std::size_t width = shape_.outputs();
  std::vector<std::uint32_t> best(all.size() / width);
  for (std::size_t i = 0; i < best.size(); ++i) {
    best[i] = static_cast<std::uint32_t>(best_action(std::span(all).subspan(i * width, width)));
  }
  return best;
}

std::size_t policy::dimension() const {
  return log_deviation_offset_ + shape_.spaces.action_low.size();
}

std::vector<parameter_block> policy::layout() const {
  std::vector<parameter_block> blocks;
  const auto add = [&blocks](const char* prefix, const layer& part, std::size_t offset) {
    for (const auto& block : part.layout())
      blocks.push_back({prefix + block.name, offset + block.offset, block.shape});
  };
  add("policy.", *actor_, 0);
  if (critic_) add("critic.", *critic_, critic_offset_);
  if (shape_.spaces.continuous())
    blocks.push_back({"log_deviation", log_deviation_offset_, {shape_.outputs()}});
  return blocks;
}

void policy::initialise(std::span<float> parameters, messages::random_source& random) const {
  if (!critic_) return actor_->initialise(parameters, random);
  constexpr double actor_gain = 0.01;  // so that all actions begin about equally likely
  initialise_orthogonal(*actor_, actor_gain, parameters, random);
  initialise_orthogonal(*critic_, 1, parameters.subspan(critic_offset_), random);
  std::ranges::fill(parameters.subspan(log_deviation_offset_), 0.0F);
}

double policy::gradient(std::span<const float> /*parameters*/, const batch& /*examples*/,
                        std::span<float> /*gradient*/) const {
  throw std::logic_error("a policy is trained in an environment, not on labelled examples");
}

evaluation policy::evaluate(std::span<const float> parameters, const batch& examples) const {
  const auto count = static_cast<double>(examples.size());
  if (!shape_.spaces.continuous()) {
    auto all = scores(parameters, examples.inputs);
    const auto sums = turn_into_deltas(loss_kind::cross_entropy, all, examples.targets);
    return {sums.loss / count, static_cast<double>(sums.correct) / count};
  }
  if (shape_.outputs() > 1) {
    throw std::invalid_argument("an action of several numbers cannot be compared with one label");
  }
  auto actions = predict(parameters, examples);
  return {turn_into_deltas(loss_kind::squared, actions, examples.targets).loss / count,
          std::numeric_limits<double>::quiet_NaN()};
}

std::vector<float> policy::predict(std::span<const float> parameters, const batch& examples) const {
  const auto& spaces = shape_.spaces;
  if (!spaces.continuous()) {
    const auto best = best_actions(parameters, examples.inputs);
    return {best.begin(), best.end()};
  }
  return shape_.to_actions(scores(parameters, examples.inputs));
}

std::vector<float> policy::probabilities(std::span<const float> parameters,
                                         const batch& examples) const {
  if (shape_.spaces.continuous()) return {};
  auto all = scores(parameters, examples.inputs);
  for (std::size_t at = 0; at < all.size(); at += shape_.outputs()) {
    turn_into_probabilities(std::span(all).subspan(at, shape_.outputs()));
  }
  return all;
}

}  // namespace starling::optimizers
