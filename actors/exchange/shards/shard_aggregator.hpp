#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <tuple>
#include <vector>

#include "actors/core/jury/jury.hpp"
#include "actors/exchange/shards/shard_inputs.hpp"
#include "actors/exchange/shards/shard_moments.hpp"

namespace starling::actors {

/// Applies the rule, and the server step, to the shards that one node aggregates.
class shard_aggregator {
 public:
  shard_aggregator(messages::node_id self, std::shared_ptr<const plan> shared);

  /// Begins a sharded round. Whole moments, from a checkpoint or a full exchange, are taken from
  /// `rules` and cut down to the shards that this node owns. `model`: the node's whole model.
  /// `unusable`: how many members sent an update that nobody could use.
  void start(messages::round_number round, const shard_layout& layout, jury& rules,
             const messages::tensor& model, std::size_t unusable);
  /// The result for one shard; empty if the rule refuses, or the node's model is outdated.
  [[nodiscard]] messages::tensor aggregate(std::uint32_t shard, const shard_inputs::taken& inputs,
                                           jury& rules);
  /// Ends the round. Returns each member's mean share in the shards aggregated here.
  [[nodiscard]] std::vector<counted_proposal> finish();

  /// The node has missed a round. A step from its model would set a shard back, so it does not
  /// serve as a single owner in its next round.
  void mark_outdated() { outdated_ = steps(); }
  /// Before a full exchange. No node has whole moments, so all start again from zero.
  void drop_moments() { moments_ = {}; }

  /// Whether a checkpoint needs `exchange_lasting`.
  [[nodiscard]] bool has_lasting_state() const { return outdated_ || !moments_.empty(); }
  void exchange_lasting(archive& a);

  static auto saved_fields(auto& self) {
    return std::tie(self.moments_, self.outdated_, self.round_, self.layout_, self.fragment_,
                    self.unusable_, self.aggregated_, self.shares_);
  }

 private:
  [[nodiscard]] bool steps() const { return plan_->shards->take_server_step; }

  messages::node_id self_;
  std::shared_ptr<const plan> plan_;
  shard_moments moments_;
  bool outdated_ = false;
  messages::round_number round_;
  shard_layout layout_;
  messages::tensor fragment_;  ///< The part of the model that this round changes; may be empty.
  std::size_t unusable_ = 0;
  std::vector<std::uint32_t> aggregated_;
  std::map<messages::node_id, counted_proposal> shares_;  ///< Sums over `aggregated_`.
};

}  // namespace starling::actors
