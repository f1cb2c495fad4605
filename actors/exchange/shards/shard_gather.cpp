#include "actors/exchange/shards/shard_gather.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace starling::actors {

using messages::node_id;
using messages::shard_part;
using messages::tensor;

shard_gather::shard_gather(messages::round_number round, const shard_layout& layout)
    : round_(round), layout_(layout) {
  for (std::uint32_t shard = 0; shard < layout.shards(); ++shard) undecided_[shard];
}

void shard_gather::add(node_id from, const messages::shard_result& result, shard_outbox& out) {
  if (result.values.empty()) return lose(from);
  const auto at = undecided_.find(result.index);
  if (at == undecided_.end() || at->second.has_result(from)) return;
  const bool fits = layout_.fits(result.values, result.index);
  if (!fits || !result.values.all_finite()) {
    using messages::refusal;
    out.rejected.push_back({from, fits ? refusal::non_finite : refusal::wrong_shape});
    return lose(from);
  }
  at->second.add(from, result.values);
  changed_.push_back(result.index);
  progress_ = true;
}

void shard_gather::add(node_id from, const messages::shard_result_hash& hash) {
  const auto at = undecided_.find(hash.index);
  if (at == undecided_.end() || !at->second.add(from, hash.hash)) return;
  changed_.push_back(hash.index);
  progress_ = true;
}

void shard_gather::start(std::vector<node_id> late, const shard_context& context) {
  late_ = std::move(late);
  for (auto& [shard, vote] : undecided_) {
    for (std::size_t rank = 0; rank < layout_.owners(); ++rank) {
      vote.expect(context.owners[layout_.host(shard, rank)],
                  rank == 0 ? shard_part::result : shard_part::result_hash);
    }
  }
  progress_ = true;
  review_all();
}

void shard_gather::step(const shard_context& context, bool review, shard_outbox& out) {
  if (std::exchange(progress_, false) || context.paused) {
    progress_at_ = context.now;
    retry_at_ = context.now + context.retry;
    timeouts_ = 0;
  }
  if (review) {
    review_all();
    keep_time(context, out);
  }
  while (!changed_.empty()) {
    for (const auto shard : std::exchange(changed_, {})) decide(shard, context, out);
  }
}

tensor shard_gather::value(std::uint32_t shard) const {
  if (undecided_.contains(shard) || values_.size() != layout_.elements) return {};
  return tensor(values_.values().subspan(layout_.begin(shard), layout_.size(shard)));
}

/// An owner whose result has come keeps its place, whatever has become of it since.
std::vector<node_id> shard_gather::owners_of(std::uint32_t shard, const shard_context& context) {
  std::vector<node_id> owners;
  const auto& vote = undecided_.at(shard);
  for (std::size_t rank = 0; rank < layout_.hosts && owners.size() < layout_.owners(); ++rank) {
    const node_id owner = context.owners[layout_.host(shard, rank)];
    if (!vote.has_result(owner)) {
      if (context.absent(owner)) lose(owner);
      if (std::binary_search(lost_.begin(), lost_.end(), owner)) continue;
    }
    owners.push_back(owner);
  }
  return owners;
}

void shard_gather::lose(node_id owner) {
  const auto at = std::lower_bound(lost_.begin(), lost_.end(), owner);
  if (at != lost_.end() && *at == owner) return;
  lost_.insert(at, owner);
  review_all();
}

void shard_gather::review_all() {
  changed_.clear();
  for (const auto& [shard, vote] : undecided_) changed_.push_back(shard);
}

void shard_gather::keep_time(const shard_context& context, shard_outbox& out) {
  if (context.retry.count() == 0 || context.now < retry_at_) return;
  retry_at_ = context.now + context.retry;
  ++retries_;
  const bool timeout = context.now >= progress_at_ + context.silence;
  std::vector<node_id> silent;
  for (const auto& [shard, vote] : undecided_) {
    for (const auto& [owner, part] : vote.outstanding(owners_of(shard, context))) {
      if (owner == context.self) continue;
      if (timeout || std::binary_search(late_.begin(), late_.end(), owner)) {
        silent.push_back(owner);
      } else {
        out.send(owner, messages::shard_request{round_, shard, part});
      }
    }
  }
  for (const node_id owner : silent) lose(owner);
  if (!timeout) return;
  progress_at_ = context.now;
  failed_ = failed_ || ++timeouts_ > timeouts_max;
}

void shard_gather::decide(std::uint32_t shard, const shard_context& context, shard_outbox& out) {
  const auto at = undecided_.find(shard);
  if (at == undecided_.end()) return;
  const auto decided =
      at->second.decide(owners_of(shard, context), layout_.byzantine, retries_ > 1);
  failed_ = failed_ || decided.impossible;
  if (decided.values.empty()) {
    for (const auto& [owner, part] : decided.requests) {
      out.send(owner, messages::shard_request{round_, shard, part});
    }
    return;
  }
  if (values_.size() != layout_.elements) values_ = tensor::uninitialised(layout_.elements);
  const auto bytes = decided.values.bytes();
  std::memcpy(values_.mutate().subspan(layout_.begin(shard)).data(), bytes.data(), bytes.size());
  if (decided.disputed) ++disputes_;
  undecided_.erase(at);
}

}  // namespace starling::actors
