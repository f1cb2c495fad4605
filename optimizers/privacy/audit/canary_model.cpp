#include "optimizers/privacy/audit/canary_model.hpp"

#include <cstdint>
#include <numeric>
#include <utility>

#include "optimizers/core/models/clipped_sum.hpp"

namespace starling::optimizers {

canary_model::canary_model(std::shared_ptr<const model> plain,
                           std::vector<gradient_canary> canaries)
    : forwarding_model(std::move(plain)), canaries_(std::move(canaries)) {}

bool canary_model::add_clipped(std::span<const float> parameters, const batch& examples,
                               const clipping& how, std::span<float> sum) const {
  std::vector<float> inputs;
  std::vector<float> targets;
  std::vector<std::uint64_t> seeds;
  inputs.reserve(examples.inputs.size());
  for (std::size_t i = 0; i < examples.size(); ++i) {
    const auto row = examples.slice(i, 1).inputs;
    if (row.back() == 0) {
      inputs.insert(inputs.end(), row.begin(), row.end() - 1);
      targets.push_back(examples.targets[i]);
      seeds.push_back(how.seeds[i]);
      continue;
    }
    const gradient_canary& canary = canaries_.at(static_cast<std::size_t>(row.back()) - 1);
    add_clipped_gradient({&canary.value, 1}, {.norm = how.norm}, sum.subspan(canary.parameter, 1));
  }
  add_clipped_sum(inner(), parameters, {inputs, targets}, {how.norm, seeds, how.trainable}, sum);
  return true;
}

shard with_canaries(const shard& rows, std::span<const std::size_t> included) {
  auto all = std::make_shared<dataset>();
  all->features = rows.data->features + 1;
  all->classes = rows.data->classes;
  all->inputs.reserve((rows.size() + included.size()) * all->features);
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto row = rows.data->input(rows.indices[i]);
    all->inputs.insert(all->inputs.end(), row.begin(), row.end());
    all->inputs.push_back(0);
    all->targets.push_back(target(rows, i));
  }
  for (const std::size_t index : included) {
    all->inputs.resize(all->inputs.size() + all->features);
    all->inputs.back() = static_cast<float>(index + 1);
    all->targets.push_back(0);
  }
  std::vector<std::uint32_t> indices(all->size());
  std::iota(indices.begin(), indices.end(), std::uint32_t{0});
  return {std::move(all), std::move(indices)};
}

}  // namespace starling::optimizers
