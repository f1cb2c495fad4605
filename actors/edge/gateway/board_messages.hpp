#pragma once

#include "actors/edge/gateway/agent_dialogue.hpp"
#include "messages/types/strong.hpp"
#include "optimizers/core/data/dataset.hpp"

// Between a board's node and the link that reaches the board. They never leave the process.

namespace starling::actors {

/// By name, or "NAME REASON".
using agent_counts = std::map<std::string, std::uint64_t>;

/// A round has begun, or the board is to try it again.
struct board_order {
  messages::node_id board;
  messages::round_number round;
  std::optional<messages::train_agent> train{};  ///< None: no new work.
  messages::tensor model{};
  std::shared_ptr<const optimizers::shard> examples{};  ///< To stream; null: it has its own.
  bool polls_now = false;  ///< A silent board, because the channel has nothing else to do.
};

/// After each order, each update, and each change of the board's condition.
struct board_report {
  messages::node_id board;
  std::optional<agent_update> update{};
  std::optional<agent_rejection> rejection{};  ///< The link has given up the latest order.
  bool is_silent = false;
  bool has_final_model = false;
  bool loses_model = false;  ///< See `agent_dialogue::loses_model`.
  agent_counts counts{};
};

}  // namespace starling::actors
