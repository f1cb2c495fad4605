#include "actors/exchange/shards/shard_reduce.hpp"

#include <algorithm>

namespace starling::actors {

using messages::node_id;
using messages::shard_part;
using messages::shard_request;
using messages::tensor;

messages::content answer_with(const shard_request& request, const tensor& result) {
  if (request.part == shard_part::result || result.empty()) {
    return messages::shard_result{request.round, request.index, result};
  }
  return messages::shard_result_hash{request.round, request.index, {result.digest()}};
}

shard_reduce::shard_reduce(messages::round_number round, const shard_layout& layout,
                           std::optional<std::size_t> host)
    : round_(round), layout_(layout), inputs_(layout) {
  if (!host) return;
  for (const auto shard : layout.owned_by(*host)) duties_[shard].rank = layout.rank(shard, *host);
}

bool shard_reduce::add(node_id from, const messages::update_shard& shard) {
  const auto at = duties_.find(shard.index);
  if (at == duties_.end() || at->second.result || !inputs_.add(from, shard)) return false;
  at->second.idle_since.reset();
  return true;
}

std::vector<std::uint32_t> shard_reduce::missing(node_id from) const {
  std::vector<std::uint32_t> shards;
  for (const auto& [shard, task] : duties_) {
    if (task.rank && !inputs_.has(from, shard)) shards.push_back(shard);
  }
  return shards;
}

void shard_reduce::start(std::vector<messages::contribution> counted) {
  counted_ = std::move(counted);
}

void shard_reduce::request(node_id from, const shard_request& wanted, shard_outbox& out) {
  auto& task = duties_[wanted.index];
  if (task.result) return out.send(from, answer_with(wanted, *task.result));
  const bool sent_unasked = task.rank && (*task.rank == 0 || wanted.part != shard_part::result);
  if (sent_unasked) return;
  auto& part = task.waiting.try_emplace(from, wanted.part).first->second;
  part = std::max(part, wanted.part);
}

void shard_reduce::step(const shard_context& context, const aggregate& rule, shard_outbox& out) {
  for (auto& [shard, task] : duties_) {
    if (task.result || (!task.rank && awaits_inputs(shard, task, context, out))) continue;
    const auto taken = inputs_.take(shard, counted_);
    out.rejected.insert(out.rejected.end(), taken.rejected.begin(), taken.rejected.end());
    publish(shard, task, rule(shard, taken), out);
  }
}

void shard_reduce::finish(const tensor& whole, shard_outbox& out) {
  for (auto& [shard, task] : duties_) {
    if (task.result) continue;
    publish(shard, task, whole.empty() ? whole : layout_.slice(whole, shard), out);
  }
}

bool shard_reduce::has_result(std::uint32_t shard) const {
  const auto at = duties_.find(shard);
  return at != duties_.end() && at->second.result && !at->second.result->empty();
}

bool shard_reduce::differs_from(const tensor& whole) const {
  return std::ranges::any_of(duties_, [&](const auto& entry) {
    return has_result(entry.first) && entry.second.result != layout_.slice(whole, entry.first);
  });
}

bool shard_reduce::awaits_inputs(std::uint32_t shard, duty& task, const shard_context& context,
                                 shard_outbox& out) {
  const bool first = !task.ask_at;
  const bool timed = context.retry.count() > 0;
  if (!task.idle_since || context.paused) {
    task.idle_since = context.now;
    task.ask_at = context.now + context.retry;
  }
  // It answers before those who wait for it give up.
  if (timed && context.now >= *task.idle_since + context.silence / 2) return false;
  const bool asks = first || (timed && context.now >= task.ask_at);
  if (asks) task.ask_at = context.now + context.retry;
  bool awaited = false;
  for (const auto& one : counted_) {
    if (inputs_.has(one.sender, shard) || context.absent(one.sender)) continue;
    if (!asks) return true;
    out.send(one.sender, shard_request{round_, shard, shard_part::update});
    awaited = true;
  }
  return awaited;
}

void shard_reduce::publish(std::uint32_t shard, duty& task, const tensor& result,
                           shard_outbox& out) const {
  task.result = result;
  if (task.rank) {
    const auto part = *task.rank == 0 ? shard_part::result : shard_part::result_hash;
    out.to_all.push_back(answer_with({round_, shard, part}, result));
  }
  for (const auto& [node, part] : std::exchange(task.waiting, {})) {
    out.send(node, answer_with({round_, shard, part}, result));
  }
}

}  // namespace starling::actors
