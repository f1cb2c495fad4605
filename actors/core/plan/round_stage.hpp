#pragma once

#include <functional>
#include <memory>
#include <span>

#include "messages/types/strong.hpp"
#include "optimizers/state.hpp"

namespace starling::actors {

/// What a module does to a node's update in every round: after local training, and before the
/// update is compressed, masked and sent. Each node has its own.
class round_stage {
 public:
  virtual ~round_stage() = default;

  /// `start`: the model that the node began the round with. `update`: the trained one, of its size.
  virtual void process(messages::round_number round, std::span<const float> start,
                       std::span<float> update) = 0;

  /// Saves or restores all that the stage keeps between rounds, for checkpoints.
  virtual void exchange(optimizers::state& saved) = 0;
};

using stage_factory = std::function<std::unique_ptr<round_stage>(messages::node_id)>;

}  // namespace starling::actors
