#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

#include "messages/types/strong.hpp"
#include "messages/types/tensor.hpp"

namespace starling::actors {

/// The nodes' personal models by round. Nodes run ahead of the monitor, which judges a round later.
///
/// Thread safety: any thread may call anything.
class personal_history {
 public:
  /// It replaces the node's models of later rounds, which a restart has made void.
  void add(messages::node_id node, std::uint64_t round, messages::tensor model);
  /// By node: its model after this round, or an empty one. Forgets the earlier ones.
  std::vector<messages::tensor> take(std::uint64_t round);

  /// The result is that of an earlier round, in which the nodes had these models.
  void choose(std::vector<messages::tensor> models);
  /// None: its present one. Empty: it had not trained in the chosen round.
  [[nodiscard]] std::optional<messages::tensor> final_model(messages::node_id node) const;

 private:
  mutable std::mutex mutex_;  // guards what follows
  std::vector<std::map<std::uint64_t, messages::tensor>> by_node_;
  std::vector<messages::tensor> chosen_;
};

}  // namespace starling::actors
