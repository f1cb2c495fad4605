#pragma once

#include <set>

#include "actors/simulator/invariants/invariant.hpp"
#include "actors/split/split_inputs.hpp"

namespace starling::actors {

/// Checks MicroBatchCountsOnce and StagesAgreeOnStep on the calls that the stages' models get. It
/// counts steps by itself, and recognises tensors by their hashes, so it trusts no packet.
struct stage_watch {
  /// Pipeline, pass, step and micro-batch.
  using position = std::array<std::uint64_t, 4>;

  invariant_checks* checks;
  std::size_t parts;
  bool values_arrive_unchanged;
  messages::duration work;  ///< Of each call.
  std::set<std::pair<position, messages::tensor::hash>> sent{};
  std::map<position, std::size_t> step_sizes{};
};

std::shared_ptr<split_model> watched(std::shared_ptr<split_model> model,
                                     std::shared_ptr<stage_watch> by);

/// For one thread.
std::shared_ptr<stage_store> stage_store_in_memory();

}  // namespace starling::actors
