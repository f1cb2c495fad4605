#include "optimizers/split/placement.hpp"

#include <algorithm>
#include <numeric>

#include "messages/assertion.hpp"

namespace starling::optimizers {

model_part part_of_cut(std::span<const std::size_t> cut, std::size_t part) {
  const auto before = cut.first(part == 0 ? cut.size() : part).subspan(1);
  return {std::reduce(before.begin(), before.end()), cut[part], part == 0};
}

double stage_bytes(const model_profile& model, const stage_load& load, std::size_t part,
                   std::size_t blocks) {
  const auto held = std::min(load.micro_batches, held_micro_batches_max(part, load.parts));
  const auto numbers_of = [&](const unit_profile& unit) {
    return load.copies * static_cast<double>(unit.trained) +
           load.frozen_copies * static_cast<double>(unit.parameters - unit.trained) +
           static_cast<double>(held * unit.kept);
  };
  // Packets wait to be used or to be sent again, and stage 0 keeps a step's gradients.
  const auto examples =
      6 * load.parts * load.batch / load.micro_batches + (part == 0 ? load.batch : 0);
  const auto scratch = static_cast<double>(examples * model.activations + model.block.kept);
  return sizeof(float) * (static_cast<double>(blocks) * numbers_of(model.block) +
                          (part == 0 ? numbers_of(model.ends) : 0) + scratch);
}

std::vector<std::size_t> choose_cut(const model_profile& model, const stage_load& load,
                                    std::span<const stage_capacity> stages) {
  STARLING_ASSERT(model.blocks + 1 >= stages.size(), "a stage would have nothing to do");
  std::vector<std::size_t> cut(stages.size(), 1);
  cut[0] = 0;
  // Blocks are alike, so it is best to give each to the stage that then ends first.
  const auto cost_of_another = [&](std::size_t part) {
    const double used = stage_bytes(model, load, part, cut[part] + 1) / stages[part].bytes;
    return std::tuple(std::max(used, 1.0), stages[part].seconds(cut[part] + 1), used);
  };
  for (auto placed = stages.size() - 1; placed < model.blocks; ++placed) {
    std::size_t best = 0;
    for (std::size_t part = 1; part < cut.size(); ++part) {
      if (cost_of_another(part) <= cost_of_another(best)) best = part;
    }
    ++cut[best];
  }
  return cut;
}

std::vector<double> idle_shares(std::span<const std::size_t> cut,
                                std::span<const stage_capacity> stages, std::size_t micro_batches) {
  std::vector<double> each;
  for (std::size_t part = 0; part < cut.size(); ++part)
    each.push_back(stages[part].seconds(cut[part]));
  const auto count = static_cast<double>(micro_batches);
  const double step = std::reduce(each.begin(), each.end()) + (count - 1) * std::ranges::max(each);
  for (double& one : each) one = 1 - count * one / step;
  return each;
}

}  // namespace starling::optimizers
