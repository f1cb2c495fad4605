#pragma once

#include <memory>
#include <vector>

#include "actors/core/plan/prepared.hpp"
#include "optimizers/core/data/partition.hpp"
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
  [[nodiscard]] std::vector<personal_result> beside(const messages::tensor& joint) const;
};

}  // namespace starling::actors
