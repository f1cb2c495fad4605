// What a node sends of its own update, and how messages reach their links.

#include <algorithm>
#include <utility>

#include "actors/exchange/shards/sharded_exchange.hpp"

namespace starling::actors {

using messages::model_update;
using messages::node_id;
using messages::shard_part;
using messages::shard_request;

namespace {

bool can_be_sharded(const messages::tensor& parameters) {
  return !parameters.empty() && parameters.precision() == messages::precision::float32 &&
         parameters.all_finite();
}

}  // namespace

void sharded_exchange::send_update(const model_update& own, effects& out) const {
  shard_outbox box;
  if (own.parameters.size() != layout_.elements || !can_be_sharded(own.parameters) ||
      own.round < first_listed_) {
    box.to_all.emplace_back(own);
    return send_to_others(box, out);
  }
  box.to_all.emplace_back(list_of(own, layout_));
  // Each node begins with another shard, so that no owner receives from all at once.
  const auto first = self_.value % layout_.shards();
  for (std::uint32_t i = 1; i <= layout_.shards(); ++i) {
    const std::uint32_t shard = (first + i) % layout_.shards();
    const messages::update_shard part{own.round, shard, layout_.slice(own.parameters, shard)};
    for (std::size_t rank = 0; rank < layout_.owners(); ++rank) {
      box.send(plan_->shards->nodes[layout_.host(shard, rank)], part);
    }
  }
  send_to_others(box, out);
}

void sharded_exchange::send_part(node_id to, const model_update& own, const shard_request& wanted,
                                 effects& out) const {
  const shard_layout layout{own.parameters.size(), plan_->shards->nodes.size()};
  shard_outbox box;
  if (!can_be_sharded(own.parameters) || own.round < first_listed_) {
    box.send(to, own);
  } else if (wanted.part == shard_part::list) {
    box.send(to, list_of(own, layout));
  } else if (wanted.index < layout.shards()) {
    box.send(to, messages::update_shard{own.round, wanted.index,
                                        layout.slice(own.parameters, wanted.index)});
  }
  send_to_others(box, out);
}

/// The list is always requested: that also tells a member that has restarted which round it is.
/// Shards are not while they may still be on their way.
void sharded_exchange::request_update(node_id from, effects& out) {
  shard_outbox box;
  box.send(from, shard_request{round_, 0, shard_part::list});
  if (!reduce_.inputs().take_progress(from) && reduce_.inputs().list(from) != nullptr) {
    for (const auto shard : reduce_.missing(from)) {
      box.send(from, shard_request{round_, shard, shard_part::update});
    }
  }
  send_to_others(box, out);
}

void sharded_exchange::send_past_result(node_id to, const shard_request& wanted,
                                        effects& out) const {
  const shard_layout layout{result_.size(), plan_->shards->nodes.size()};
  const bool known = has_result_of(wanted.round) && wanted.index < layout.shards();
  shard_outbox box;
  box.send(to,
           answer_with(wanted, known ? layout.slice(result_, wanted.index) : messages::tensor()));
  send_to_others(box, out);
}

void sharded_exchange::send_to_others(const shard_outbox& box, effects& out) const {
  const auto send = [&](node_id to, const messages::content& what) {
    // A mesh's links lead to all other nodes, in order.
    const std::size_t slot = to < self_ ? to.value : to.value - 1;
    if (to != self_) out.letters.push_back({slot, {self_, to, what}});
  };
  for (const auto& what : box.to_all) {
    for (node_id to; to.value < plan_->options.nodes; ++to.value) send(to, what);
  }
  for (const auto& [to, what] : box.direct) send(to, what);
}

}  // namespace starling::actors
