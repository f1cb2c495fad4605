#include "optimizers/core/gradient/sgd.hpp"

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
  velocity_.resize(g.size());
  for (std::size_t i = 0; i < g.size(); ++i) {
    velocity_[i] = momentum * velocity_[i] + g[i];
    parameters[i] -= rate * velocity_[i];
  }
  return loss;
}

}  // namespace starling::optimizers
