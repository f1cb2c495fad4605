#include "actors/exchange/shards/shard_inputs.hpp"

#include <algorithm>
#include <utility>

namespace starling::actors {

using messages::node_id;
using messages::refusal;
using messages::shard_hash;
using messages::shard_list;
using messages::tensor;

shard_list list_of(const messages::model_update& update, const shard_layout& layout) {
  auto hashes = messages::shared_bytes::uninitialised(layout.shards() * shard_hash::size);
  const auto to = hashes.mutate();
  for (std::uint32_t shard = 0; shard < layout.shards(); ++shard) {
    const auto digest = layout.slice(update.parameters, shard).digest();
    std::ranges::copy(digest, to.subspan(shard * shard_hash::size).begin());
  }
  return {update.round, update.base,     update.samples,
          update.score, layout.elements, std::move(hashes)};
}

bool shard_inputs::fits(const shard_list& list) const {
  return list.elements == layout_.elements &&
         list.hashes.size() == layout_.shards() * shard_hash::size;
}

void shard_inputs::add(node_id from, const shard_list& list) {
  const bool replaces = contradicts(from, list);
  auto& known = senders_[from];
  if (known.list && !replaces) return;
  if (replaces) known.shards.clear();
  known.list = list;
  known.progress = true;
}

bool shard_inputs::add(node_id from, const messages::update_shard& shard) {
  if (has(from, shard.index)) return false;
  auto& known = senders_[from];
  known.shards[shard.index] = layout_.fits(shard.values, shard.index) ? shard.values : tensor();
  known.progress = true;
  return true;
}

void shard_inputs::add_whole(node_id from, const tensor& parameters) {
  senders_[from] = {std::nullopt, {}, parameters, true};
}

const shard_list* shard_inputs::list(node_id from) const {
  const auto at = senders_.find(from);
  return at != senders_.end() && at->second.list ? &*at->second.list : nullptr;
}

bool shard_inputs::contradicts(node_id from, const shard_list& other) const {
  const auto* known = list(from);
  return known != nullptr && shard_list::fields(*known) != shard_list::fields(other);
}

bool shard_inputs::has(node_id from, std::uint32_t shard) const {
  const auto at = senders_.find(from);
  return at != senders_.end() && (!at->second.whole.empty() || at->second.shards.contains(shard));
}

bool shard_inputs::has_whole(node_id from) const {
  const auto at = senders_.find(from);
  return at != senders_.end() && !at->second.whole.empty();
}

bool shard_inputs::take_progress(node_id from) {
  const auto at = senders_.find(from);
  return at != senders_.end() && std::exchange(at->second.progress, false);
}

shard_inputs::taken shard_inputs::take(std::uint32_t shard,
                                       std::span<const messages::contribution> counted) {
  taken out;
  for (const auto& one : counted) {
    if (!has(one.sender, shard)) continue;
    auto& known = senders_[one.sender];
    auto values = known.whole.empty() ? std::move(known.shards.extract(shard).mapped())
                                      : layout_.slice(known.whole, shard);
    if (const auto why = check(known, shard, values)) {
      out.rejected.push_back({one.sender, *why});
      continue;
    }
    out.usable.push_back(one);
    out.usable.back().parameters = std::move(values);
  }
  return out;
}

std::optional<refusal> shard_inputs::check(const sender& from, std::uint32_t shard,
                                           const tensor& values) const {
  if (!layout_.fits(values, shard)) return refusal::wrong_shape;
  if (!values.all_finite()) return refusal::non_finite;
  if (!from.whole.empty()) return std::nullopt;
  if (!from.list || !fits(*from.list)) return refusal::wrong_model;
  const auto listed = from.list->hashes.bytes().subspan(shard * shard_hash::size, shard_hash::size);
  if (!std::ranges::equal(listed, values.digest())) return refusal::wrong_model;
  return std::nullopt;
}

}  // namespace starling::actors
