#include "optimizers/privacy/training/private_model.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <utility>

#include "optimizers/core/machine/workspace.hpp"
#include "optimizers/core/models/clipped_sum.hpp"

namespace starling::optimizers {

private_model::private_model(std::shared_ptr<const model> plain, shard rows, options o)
    : plain_(std::move(plain)),
      rows_(std::move(rows)),
      o_(std::move(o)),
      steps_(std::exchange(o_.privacy, {}), o_.steps_per_charge, plain_->dimension()) {}

double private_model::gradient(std::span<const float> parameters, const batch& /*examples*/,
                               std::span<float> gradient) const {
  std::ranges::fill(gradient, 0.0F);

  thread_local std::vector<std::uint32_t> positions;
  thread_local std::vector<std::uint64_t> seeds;
  if (!steps_.begin(rows_.size(), positions)) return 0;
  seeds.resize(positions.size());
  steps_.draw_seeds(seeds);
  add_micro_batches(parameters, {positions, seeds}, gradient);
  steps_.finish(gradient);
  return 0;
}

private_model::sampled_rows private_model::sampled_rows::part(std::size_t i,
                                                              std::size_t parts) const {
  const std::size_t first = i * positions.size() / parts;
  const std::size_t count = (i + 1) * positions.size() / parts - first;
  return {positions.subspan(first, count), seeds.subspan(first, count)};
}

void private_model::add_micro_batches(std::span<const float> parameters, const sampled_rows& sample,
                                      std::span<float> sum) const {
  const std::size_t parts = std::min(o_.micro_batches, sample.positions.size());
  if (parts <= 1) return add_rows(parameters, sample, sum);
  const std::size_t d = sum.size();
  const float_workspace<private_model> memory((o_.threads ? parts : 1) * d);
  const auto sum_of = [this, d, all = memory.values()](std::size_t i) {
    return all.subspan(o_.threads ? i * d : 0, d);
  };
  const auto work = [&](std::size_t i) {
    std::ranges::fill(sum_of(i), 0.0F);
    add_rows(parameters, sample.part(i, parts), sum_of(i));
  };
  if (o_.threads) o_.threads(parts, work);
  for (std::size_t i = 0; i < parts; ++i) {
    if (!o_.threads) work(i);
    const auto part = sum_of(i);
    for (std::size_t k = 0; k < d; ++k) sum[k] += part[k];
  }
}

void private_model::add_rows(std::span<const float> parameters, const sampled_rows& sample,
                             std::span<float> sum) const {
  thread_local std::vector<float> inputs;
  thread_local std::vector<float> targets;
  const double norm = steps_.clip();
  const std::size_t groups =
      (sample.positions.size() + private_rows_at_once - 1) / private_rows_at_once;
  for (std::size_t i = 0; i < groups; ++i) {
    const sampled_rows group = sample.part(i, groups);
    gather(rows_, group.positions, inputs, targets);
    add_clipped_sum(*plain_, parameters, {inputs, targets}, {norm, group.seeds}, sum);
  }
}

}  // namespace starling::optimizers
