#include "optimizers/core/models/model.hpp"

#include <algorithm>
#include <vector>

#include "optimizers/core/machine/workspace.hpp"
#include "optimizers/core/models/model_description.hpp"

namespace starling::optimizers {

double model::descend(std::span<float> parameters, const batch& examples,
                      float learning_rate) const {
  const gradient_workspace memory(parameters.size());
  const std::span<float> scratch = memory.values();
  const double loss = gradient(parameters, examples, scratch);
  for (std::size_t i = 0; i < parameters.size(); ++i) parameters[i] -= learning_rate * scratch[i];
  return loss;
}

double model::descend_from(std::span<const float> from, std::span<float> to, const batch& examples,
                           float learning_rate) const {
  std::ranges::copy(from, to.begin());
  return descend(to, examples, learning_rate);
}

std::vector<parameter_block> model::layout() const {
  return {{.name = "parameters", .offset = 0, .shape = {dimension()}}};
}

std::optional<model_description> model::describe() const {
  return std::nullopt;
}

}  // namespace starling::optimizers
