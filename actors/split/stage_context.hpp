#pragma once

#include <atomic>

#include "actors/core/plan/plug_ins.hpp"
#include "actors/split/split_inputs.hpp"

namespace starling::actors {

/// What a stage is given, and what of it outlives a restart of its actor. Other threads may read
/// the atomics.
struct stage_context {
  messages::node_id node{};
  std::size_t pipeline = 0;
  std::size_t part = 0;
  optimizers::model_part range{};
  made_stage made{};
  std::size_t activations = 0;  ///< Numbers for each example.
  plug_ins own{};               ///< Its `split` is never null.
  std::function<void(run_cause, const std::string&)> warn{};
  std::function<void(std::string)> on_text{};

  std::uint64_t starts = 0;
  bool has_optimizer = false;  ///< Its model has been reset once.
  std::uint64_t reported = 0;  ///< The last round that the monitor has been told of.
  std::atomic<std::uint64_t> checkpoint_round = 0;  ///< That the run's own file names.
  std::atomic<std::uint64_t> micro_batches = 0;
  std::atomic<std::uint64_t> rounds_skipped = 0;
  std::atomic<double> busy_seconds = 0;
  std::atomic<double> idle_seconds = 0;
};

}  // namespace starling::actors
