#include "actors/exchange/shards/shard_vote.hpp"

#include <algorithm>
#include <utility>

#include "aggregation/robust/coordinate_wise/median.hpp"

namespace starling::actors {

using messages::node_id;
using messages::shard_hash;
using messages::shard_part;

void shard_vote::expect(node_id owner, shard_part part) {
  auto& one = votes_[owner];
  one.hash_due = true;
  one.result_due = one.result_due || part == shard_part::result;
}

bool shard_vote::add(node_id owner, const shard_hash& hash) {
  auto& one = votes_[owner];
  if (one.hash || !one.result.empty()) return false;
  one.hash = hash;
  return true;
}

bool shard_vote::add(node_id owner, const messages::tensor& result) {
  auto& one = votes_[owner];
  if (!one.result.empty()) return false;
  one.result = result;
  one.hash.reset();  // `leading` hashes the result, so a single owner's is never hashed
  return true;
}

bool shard_vote::has_result(node_id owner) const {
  const auto at = votes_.find(owner);
  return at != votes_.end() && !at->second.result.empty();
}

shard_vote::decision shard_vote::decide(std::span<const node_id> owners, std::size_t byzantine,
                                        bool impatient) {
  decision out;
  if (byzantine == 0) {
    out.impossible = owners.empty();
    if (out.impossible) return out;
    out.values = votes_[owners.front()].result;
    ask(owners.front(), shard_part::result, out);
    return out;
  }
  const auto [hash, vouching] = leading();
  const bool agreed = vouching > byzantine;
  for (const auto& [owner, one] : votes_) {
    if (agreed && one.hash == hash && !one.result.empty()) out.values = one.result;
  }
  if (!out.values.empty()) return out;
  out.impossible = owners.size() <= byzantine;
  if (out.impossible) return out;

  std::size_t possible = vouching;
  for (const node_id owner : owners) {
    if (votes_[owner].hash || (possible > byzantine && !impatient)) continue;
    ask(owner, shard_part::result_hash, out);
    ++possible;
  }
  const auto may_have_it = [this, wanted = hash](node_id owner) {
    return votes_[owner].hash.value_or(wanted) == wanted;
  };
  if (possible > byzantine && std::ranges::any_of(owners, may_have_it)) {
    ask_for_result(owners, agreed ? &hash : nullptr, impatient, out);
  } else {
    settle_dispute(owners, out);
  }
  return out;
}

std::vector<shard_vote::request> shard_vote::outstanding(std::span<const node_id> owners) const {
  std::vector<request> all;
  for (const node_id owner : owners) {
    const auto at = votes_.find(owner);
    if (at == votes_.end() || !at->second.result.empty()) continue;
    if (at->second.result_due) {
      all.push_back({owner, shard_part::result});
    } else if (at->second.hash_due && !at->second.hash) {
      all.push_back({owner, shard_part::result_hash});
    }
  }
  return all;
}

std::pair<shard_hash, std::size_t> shard_vote::leading() {
  std::map<shard_hash, std::size_t> counts;
  std::pair<shard_hash, std::size_t> most{};
  for (auto& [owner, one] : votes_) {
    if (!one.hash && !one.result.empty()) one.hash = shard_hash{one.result.digest()};
    if (one.hash && ++counts[*one.hash] > most.second) most = {*one.hash, counts[*one.hash]};
  }
  return most;
}

void shard_vote::ask(node_id owner, shard_part part, decision& out) {
  const auto& one = votes_[owner];
  const bool due = part == shard_part::result ? one.result_due : one.hash_due;
  if (due || !one.result.empty()) return;
  expect(owner, part);
  out.requests.push_back({owner, part});
}

/// Asks the first owner that may have the agreed result, or all of them if impatient.
void shard_vote::ask_for_result(std::span<const node_id> owners, const shard_hash* agreed,
                                bool impatient, decision& out) {
  for (const node_id owner : owners) {
    if (agreed != nullptr && votes_[owner].hash.value_or(*agreed) != *agreed) continue;
    ask(owner, shard_part::result, out);
    if (!impatient || agreed == nullptr) return;
  }
}

void shard_vote::settle_dispute(std::span<const node_id> owners, decision& out) {
  std::vector<messages::contribution> results;
  for (const node_id owner : owners) {
    ask(owner, shard_part::result, out);
    if (has_result(owner)) results.push_back({owner, votes_[owner].result, {}});
  }
  if (results.size() < owners.size()) return;
  std::ranges::sort(results, {}, &messages::contribution::sender);
  auto middle = aggregation::median().combine(results, 0);
  out.impossible = !middle;
  out.disputed = true;
  if (middle) out.values = std::move(middle->parameters);
}

}  // namespace starling::actors
