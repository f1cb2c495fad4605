#pragma once

#include <memory>
#include <vector>

#include "actors/core/plan/personal_history_driver.hpp"
#include "actors/core/plan/prepared.hpp"
#include "optimizers/core/data/partition.hpp"
#include "optimizers/core/federated/personal_learner.hpp"
#include "optimizers/core/models/partial_model.hpp"

namespace starling::actors {

/// The models that nodes keep for themselves. While the swarm runs, a node touches its own alone.
struct personal_models {
  std::shared_ptr<const optimizers::model> whole;
  std::shared_ptr<const optimizers::partial_model> shared;  ///< What travels; null: all of it.
  optimizers::data_split data;
  std::shared_ptr<const optimizers::shares> shares;  ///< By node.
  std::vector<messages::tensor> models;              ///< By honest node; empty: it has not worked.

  /// A node is tried on what it has held out of its own data. Where one data set is divided, on
  /// test examples whose classes are as frequent as among its own.
  /// `briefly`: only the nodes' own models, and together on about one test set.
  [[nodiscard]] std::vector<personal_result> beside(const messages::tensor& joint,
                                                    const std::vector<messages::tensor>& by_node,
                                                    bool briefly) const;
};

/// The strategy that `make` returns, whose personal models also go into `history`.
std::unique_ptr<optimizers::strategy> with_personal_history(
    std::shared_ptr<personal_history> history, messages::node_id node,
    const std::function<std::unique_ptr<optimizers::strategy>(optimizers::personal_sink)>& make);

}  // namespace starling::actors
