#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "actors/core/plan/plan.hpp"
#include "actors/core/plan/plug_ins.hpp"

namespace starling::actors {

/// A plan, and what else its owner may want to know of it.
struct prepared {
  plan run;
  std::shared_ptr<const optimizers::model> learned;         ///< Null with `plug_ins::strategies`.
  std::vector<std::size_t> shares;                          ///< Examples per node.
  optimizers::data_split data;                              ///< What is learned from; may be empty.
  std::shared_ptr<const optimizers::dataset> validation{};  ///< See `split_off_validation`.
};

}  // namespace starling::actors
