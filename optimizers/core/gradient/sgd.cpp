#include "optimizers/core/gradient/sgd.hpp"

#include <utility>

#include "optimizers/core/gradient/device_requests.hpp"
#include "optimizers/core/machine/workspace.hpp"

namespace starling::optimizers {

double sgd::step(const model& learned, std::span<float> parameters, std::span<const float> adopted,
                 const batch& examples) {
  const float rate = rate_, momentum = options_.momentum;
  const float decay = options_.weight_decay, mu = options_.proximal;
  if (plain()) return learned.descend(parameters, examples, rate);
  const gradient_workspace memory(parameters.size());
  const std::span<float> g = memory.values();
  const double loss = learned.gradient(parameters, examples, g);
  if (decay != 0 || mu != 0) {
    for (std::size_t i = 0; i < g.size(); ++i) {
      g[i] += decay * parameters[i] + mu * (parameters[i] - adopted[i]);
    }
  }
  if (momentum == 0) {
    for (std::size_t i = 0; i < g.size(); ++i) parameters[i] -= rate * g[i];
    return loss;
  }
  if (velocity_.size() != g.size()) velocity_ = messages::tensor(g.size());
  const std::span<float> velocity = velocity_.mutate();
  for (std::size_t i = 0; i < g.size(); ++i) {
    velocity[i] = momentum * velocity[i] + g[i];
    parameters[i] -= rate * velocity[i];
  }
  return loss;
}

void sgd::describe(training_request& into) const {
  into.rule = sgd_steps{.rate = rate_,
                        .momentum = options_.momentum,
                        .weight_decay = options_.weight_decay,
                        .proximal = options_.proximal};
  into.memory = {.first = velocity_};
}

void sgd::continue_from(optimizer_memory memory) {
  velocity_ = std::move(memory.first);
}

}  // namespace starling::optimizers
