#include "actors/exchange/shards/shard_aggregator.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/checkpoint/archive.hpp"

namespace starling::actors {

using messages::tensor;

shard_aggregator::shard_aggregator(messages::node_id self, std::shared_ptr<const plan> shared)
    : self_(self), plan_(std::move(shared)) {}

void shard_aggregator::start(messages::round_number round, const shard_layout& layout, jury& rules,
                             const tensor& model, std::size_t unusable) {
  round_ = round;
  layout_ = layout;
  unusable_ = unusable;
  aggregated_.clear();
  shares_.clear();
  fragment_ = plan_->fragments().of(model, round);
  if (fragment_.size() != layout.elements) fragment_ = {};
  if (!steps()) return;
  const auto whole = rules.take_moments(round);
  const auto host = plan_->shards->host_of(self_);
  if (whole.steps == 0 || !host) return;
  moments_.split(plan_->fragments().index(round), whole, layout, layout.owned_by(*host));
}

tensor shard_aggregator::aggregate(std::uint32_t shard, const shard_inputs::taken& inputs,
                                   jury& rules) {
  if (outdated_ && layout_.byzantine == 0) return {};
  const auto origin = fragment_.empty() ? tensor() : layout_.slice(fragment_, shard);
  auto decided = rules.decide(inputs.usable, round_, origin, unusable_ + inputs.rejected.size());
  if (!decided.combined) return {};
  aggregated_.push_back(shard);
  for (const auto& one : decided.counted) {
    auto& sum = shares_.try_emplace(one.peer, counted_proposal{one.peer}).first->second;
    sum.share += one.share;
    sum.weight += one.weight;
  }
  auto result = std::move(decided.combined->parameters);
  if (!steps() || origin.empty()) return result;
  auto& memory = moments_.of(plan_->fragments().index(round_), shard);
  ++memory.steps;
  return plan_->server->next({origin, std::move(result), 1, round_, layout_.begin(shard)}, memory);
}

std::vector<counted_proposal> shard_aggregator::finish() {
  const auto host = plan_->shards->host_of(self_);
  // A replacement keeps its moments only as long as it is needed in every round.
  moments_.retain(plan_->fragments().index(round_), [&](std::uint32_t shard) {
    const bool regular = host && layout_.rank(shard, *host) < layout_.owners();
    return regular || std::ranges::find(aggregated_, shard) != aggregated_.end();
  });
  note_server_state(*plan_->counters, moments_.bytes());
  outdated_ = false;
  fragment_ = {};
  std::vector<counted_proposal> mean;
  const auto count = static_cast<float>(aggregated_.size());
  for (const auto& [peer, sum] : std::exchange(shares_, {})) {
    mean.push_back({peer, sum.share / count, sum.weight / count});
  }
  return mean;
}

void shard_aggregator::exchange_lasting(archive& a) {
  a(moments_, outdated_);
}

}  // namespace starling::actors
