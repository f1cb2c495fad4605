#pragma once

#include <span>
#include <tuple>

#include "messages/types/tensor.hpp"
#include "messages/vocabulary/contribution.hpp"
#include "messages/vocabulary/vote_messages.hpp"

namespace starling::actors {

/// What one node puts to the vote: the model that it has combined in a round.
struct motion {
  messages::round_number round;
  messages::tensor model;  ///< Shape: d.
  double reach = 0;        ///< How far from it another's may be for this node to vote for it.

  static auto saved_fields(auto& self) { return std::tie(self.round, self.model, self.reach); }
};

/// |a - b|; infinite where they differ in shape, or one holds what is not finite.
double distance(const messages::tensor& a, const messages::tensor& b);

/// How far from `model` half of what was heard is, rounded up. With fewer than half of them liars,
/// an honest proposal is at least as far.
double reach_of(std::span<const messages::contribution> heard, const messages::tensor& model);

/// As `run_result::model_hash` has it.
messages::model_hash hash_of(const messages::tensor& model);

}  // namespace starling::actors
