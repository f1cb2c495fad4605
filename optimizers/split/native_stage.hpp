#pragma once

#include <filesystem>
#include <memory>

#include "optimizers/core/data/dataset.hpp"
#include "optimizers/core/kernels/product_threads.hpp"
#include "optimizers/options.hpp"
#include "optimizers/split/decoder_blocks.hpp"
#include "optimizers/split/placement.hpp"

namespace starling::optimizers {

struct native_stage_options {
  std::shared_ptr<const decoder_blocks> model;
  model_part part{};
  starling::strategy::gradient optimizer{};
  std::uint64_t seed = 0;
  /// A Hugging Face folder or a saved model; empty: the values that the whole model draws from
  /// `seed`.
  std::filesystem::path start{};
  bool for_timing = false;  ///< Begins with constants instead.
  shard train{};            ///< Only at stage 0, as `held_out`.
  std::shared_ptr<const dataset> held_out{};
  thread_team team{};
};

/// Loads the part's parameters, and no others. Throws: std::runtime_error for a bad `start`.
std::unique_ptr<stage_model> make_native_stage(native_stage_options options);

/// The sizes for micro-batches of so many examples. The times are guessed from operation counts.
model_profile profile_of(const decoder_blocks& model, const starling::strategy::local_work& work,
                         std::size_t examples);

}  // namespace starling::optimizers
