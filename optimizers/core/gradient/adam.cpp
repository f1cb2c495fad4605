#include "optimizers/core/gradient/adam.hpp"

#include <cmath>
#include <utility>

#include "optimizers/core/gradient/device_requests.hpp"
#include "optimizers/core/gradient/learning_rate.hpp"
#include "optimizers/core/machine/workspace.hpp"

namespace starling::optimizers {

adam::adam(const starling::strategy::adam& options)
    : initial_rate_(options.learning_rate),
      schedule_(options.work.schedule),
      learning_rate_(options.learning_rate),
      beta1_(options.beta1),
      beta2_(options.beta2),
      epsilon_(options.epsilon),
      weight_decay_(options.weight_decay) {}

adam::adam(const starling::strategy::adamw& o)
    : adam(starling::strategy::adam{.learning_rate = o.learning_rate,
                                    .beta1 = o.beta1,
                                    .beta2 = o.beta2,
                                    .epsilon = o.epsilon,
                                    .weight_decay = o.weight_decay,
                                    .work = o.work}) {
  decoupled_ = true;
}

void adam::begin(messages::round_number round) {
  learning_rate_ = learning_rate(round, initial_rate_, schedule_);
}

double adam::step(const model& learned, std::span<float> parameters,
                  std::span<const float> /*adopted*/, const batch& examples) {
  const gradient_workspace memory(parameters.size());
  const std::span<float> g = memory.values();
  const double loss = learned.gradient(parameters, examples, g);
  apply(parameters, g);
  return loss;
}

void adam::apply(std::span<float> parameters, std::span<const float> g) {
  if (first_.size() != g.size()) first_ = messages::tensor(g.size());
  if (second_.size() != g.size()) second_ = messages::tensor(g.size());
  beta1_power_ *= static_cast<double>(beta1_);
  beta2_power_ *= static_cast<double>(beta2_);
  const auto rate = static_cast<float>(static_cast<double>(learning_rate_) / (1 - beta1_power_));
  const auto correction = static_cast<float>(1 / (1 - beta2_power_));
  // Locals: a store through a float pointer could change a float member, and vectorises no loop.
  const float keep1 = beta1_, keep2 = beta2_, epsilon = epsilon_;
  const float decay = decoupled_ ? 0 : weight_decay_;
  const float shrunk = decoupled_ ? 1 - learning_rate_ * weight_decay_ : 1;
  float* const w = parameters.data();
  float* const m = first_.mutate().data();
  float* const v = second_.mutate().data();
  for (std::size_t i = 0; i < g.size(); ++i) {
    const float slope = g[i] + decay * w[i];
    m[i] = keep1 * m[i] + (1 - keep1) * slope;
    v[i] = keep2 * v[i] + (1 - keep2) * slope * slope;
    w[i] = shrunk * w[i] - rate * m[i] / (std::sqrt(v[i] * correction) + epsilon);
  }
}

void adam::exchange(state& s, std::size_t dimension) {
  optimizers::exchange(s, first_, dimension);
  optimizers::exchange(s, second_, dimension);
  s.exchange(beta1_power_);
  s.exchange(beta2_power_);
}

void adam::describe(training_request& into) const {
  into.rule = adam_steps{.rate = learning_rate_,
                         .beta1 = beta1_,
                         .beta2 = beta2_,
                         .epsilon = epsilon_,
                         .weight_decay = weight_decay_,
                         .is_decoupled = decoupled_};
  into.memory = {
      .first = first_, .second = second_, .beta1_power = beta1_power_, .beta2_power = beta2_power_};
}

void adam::continue_from(optimizer_memory memory) {
  first_ = std::move(memory.first);
  second_ = std::move(memory.second);
  beta1_power_ = memory.beta1_power;
  beta2_power_ = memory.beta2_power;
}

}  // namespace starling::optimizers
