#pragma once

#include <cstdint>
#include <span>
#include <tuple>
#include <vector>

#include "optimizers/split/stage_model.hpp"

// Where to cut a model. A cut lists the number of blocks of each part.

namespace starling::optimizers {

/// A block, or the model's ends, with one micro-batch. Sizes count float32 numbers.
struct unit_profile {
  std::uint64_t parameters = 0;
  std::uint64_t trained = 0;
  std::uint64_t kept = 0;         ///< From the forward to the backward pass.
  std::uint64_t nanoseconds = 1;  ///< Of both passes.

  static constexpr auto name = "unit_profile";
  static constexpr auto fields(auto& self) {
    return std::tie(self.parameters, self.trained, self.kept, self.nanoseconds);
  }
};

struct model_profile {
  std::uint64_t blocks = 0;
  std::uint64_t activations = 0;  ///< Numbers of one example between two blocks.
  unit_profile block{};           ///< The largest.
  unit_profile ends{};

  static constexpr auto name = "model_profile";
  static constexpr auto fields(auto& self) {
    return std::tie(self.blocks, self.activations, self.block, self.ends);
  }
};

/// What decides a stage's memory besides the model.
struct stage_load {
  std::size_t parts = 2;
  std::size_t batch = 1;
  std::size_t micro_batches = 1;
  double copies = 3;  ///< Of each trained parameter.
  double frozen_copies = 1;
};

/// The slowest and the smallest of the nodes that hold one part.
struct stage_capacity {
  double block_seconds = 1;
  double ends_seconds = 0;  ///< Only of part 0.
  double bytes = 0;

  [[nodiscard]] double seconds(std::size_t blocks) const {
    return ends_seconds + static_cast<double>(blocks) * block_seconds;
  }
};

/// The micro-batches whose activations a stage keeps at most: one for each stage that they have
/// still to pass, and one to bridge the links.
constexpr std::size_t held_micro_batches_max(std::size_t part, std::size_t parts) {
  return part == 0 ? 1 : parts - part + 2;
}

model_part part_of_cut(std::span<const std::size_t> cut, std::size_t part);

/// The estimated peak, without the program and its data.
double stage_bytes(const model_profile& model, const stage_load& load, std::size_t part,
                   std::size_t blocks);

/// The cut that fits and has the fastest slowest stage. If none fits: the one that comes closest.
/// Each part but the first gets at least one block.
std::vector<std::size_t> choose_cut(const model_profile& model, const stage_load& load,
                                    std::span<const stage_capacity> stages);

/// The share of a step in which each stage waits, if links take no time.
std::vector<double> idle_shares(std::span<const std::size_t> cut,
                                std::span<const stage_capacity> stages, std::size_t micro_batches);

}  // namespace starling::optimizers
