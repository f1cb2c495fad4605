#pragma once

#include <memory>
#include <span>

#include "actors/core/reports/program_run.hpp"

namespace starling::actors {

/// What a swarm's actors know of a split model. actors/split implements it. Thread-safe.
class split_run {
 public:
  virtual ~split_run() = default;

  [[nodiscard]] virtual std::unique_ptr<program_member> make_member(
      messages::node_id id, std::shared_ptr<const plan> shared, std::size_t incarnation) = 0;
  /// The run's own checkpoint file now names this round.
  virtual void checkpoint_written(messages::round_number round) = 0;
  /// The result will be of this round, or of a later one.
  virtual void evaluated(messages::round_number /*round*/) {}
  /// Adds the stages, and the model or its hash. `by_node`: the parameters after `round`.
  virtual void complete(const plan& run, std::span<const messages::tensor> by_node,
                        messages::round_number round, run_result& result) = 0;
};

}  // namespace starling::actors
