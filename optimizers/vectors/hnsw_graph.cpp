#include "optimizers/vectors/hnsw_graph.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <queue>

#include "messages/types/random.hpp"

namespace starling::optimizers {

namespace {

constexpr std::size_t hnsw_links = 16;
constexpr std::size_t hnsw_base_list = 1 + 2 * hnsw_links;
constexpr std::size_t hnsw_upper_list = 1 + hnsw_links;
constexpr std::size_t hnsw_construction_candidates = 100;

struct higher_cosine {
  bool operator()(const scored_slot& a, const scored_slot& b) const { return a.cosine > b.cosine; }
};
struct lower_cosine {
  bool operator()(const scored_slot& a, const scored_slot& b) const { return a.cosine < b.cosine; }
};

std::span<std::uint32_t> neighbours_in(std::span<std::uint32_t> list) {
  return list.subspan(1, list[0]);
}

}  // namespace

std::span<std::uint32_t> hnsw_graph::links(std::uint32_t slot, std::size_t level) {
  if (level == 0) return std::span(base_).subspan(slot * hnsw_base_list, hnsw_base_list);
  return std::span(upper_[slot]).subspan((level - 1) * hnsw_upper_list, hnsw_upper_list);
}

std::size_t hnsw_graph::top_level(std::uint32_t slot) const {
  return upper_[slot].size() / hnsw_upper_list;
}

void hnsw_graph::begin_visits(std::uint32_t start) {
  if (++visit_ == 0) {
    std::ranges::fill(visited_, 0);
    visit_ = 1;
  }
  visited_[start] = visit_;
}

// Waiting for memory is most of a search, so each step is started for all slots before the next.
template <class Consider>
void hnsw_graph::visit(std::span<const vector_code> codes, const code_query& query,
                       std::span<const std::uint32_t> slots, float bound,
                       const Consider& consider) {
  std::array<std::uint32_t, hnsw_base_list> fresh{};
  std::size_t count = 0;
  for (const auto slot : slots) {
    fresh[count] = slot;
    count += visited_[slot] != visit_ ? 1U : 0U;
    visited_[slot] = visit_;
  }
  for (std::size_t i = 0; i < count; ++i) __builtin_prefetch(&codes[fresh[i]]);
  for (std::size_t i = 0; i < count; ++i) codes[fresh[i]].prefetch(1);
  for (std::size_t i = 0; i < count; ++i) codes[fresh[i]].prefetch(code_head);
  std::size_t kept = 0;
  for (std::size_t i = 0; i < count; ++i) {
    if (bound > -1 && !codes[fresh[i]].may_exceed(query, bound)) continue;
    codes[fresh[i]].prefetch();
    fresh[kept++] = fresh[i];
  }
  for (std::size_t i = 0; i < kept; ++i) consider({codes[fresh[i]].cosine(query), fresh[i]});
}

scored_slot hnsw_graph::descend(std::span<const vector_code> codes, const code_query& query,
                                std::size_t level) {
  scored_slot best{codes[entry_].cosine(query), entry_};
  begin_visits(entry_);
  for (std::size_t at = top_level(entry_); at > level;) {
    const std::uint32_t from = best.slot;
    visit(codes, query, neighbours_in(links(from, at)), best.cosine, [&](scored_slot one) {
      if (one.cosine > best.cosine) best = one;
    });
    if (best.slot == from) --at;
  }
  return best;
}

std::vector<scored_slot> hnsw_graph::search_level(std::span<const vector_code> codes,
                                                  const code_query& query, scored_slot start,
                                                  std::size_t level, std::size_t count,
                                                  const slot_filter& admits) {
  std::priority_queue<scored_slot, std::vector<scored_slot>, lower_cosine> open;    // best on top
  std::priority_queue<scored_slot, std::vector<scored_slot>, higher_cosine> found;  // worst on top
  const auto consider = [&](scored_slot one) {
    if (found.size() == count && one.cosine <= found.top().cosine) return;
    open.push(one);
    __builtin_prefetch(links(one.slot, 0).data());
    if (admits && !admits(one.slot)) return;
    if (found.size() == count) found.pop();
    found.push(one);
  };
  begin_visits(start.slot);
  consider(start);
  while (!open.empty() && (found.size() < count || open.top().cosine >= found.top().cosine)) {
    const auto neighbours = neighbours_in(links(open.top().slot, level));
    open.pop();
    visit(codes, query, neighbours, found.size() == count ? found.top().cosine : -2, consider);
  }
  std::vector<scored_slot> best(found.size());
  for (std::size_t i = best.size(); i-- > 0; found.pop()) best[i] = found.top();
  return best;
}

void hnsw_graph::choose_neighbours(std::span<const vector_code> codes,
                                   std::span<const scored_slot> candidates,
                                   std::span<std::uint32_t> list) const {
  std::vector<code_query> chosen;
  for (const scored_slot& candidate : candidates) {
    if (chosen.size() + 1 == list.size()) break;
    const vector_code& code = codes[candidate.slot];
    bool covered = false;
    for (std::size_t i = 0; i < chosen.size() && !covered; ++i) {
      // Copies of one vector would otherwise fill each other's lists and trap a search.
      covered = code.may_exceed(chosen[i], candidate.cosine) &&
                (code.cosine(chosen[i]) > candidate.cosine || code == codes[list[1 + i]]);
    }
    if (covered) continue;
    chosen.emplace_back(code.decode(dimension_));
    list[chosen.size()] = candidate.slot;
  }
  list[0] = static_cast<std::uint32_t>(chosen.size());
}

void hnsw_graph::link(std::span<const vector_code> codes, std::uint32_t from, std::uint32_t to,
                      std::size_t level) {
  const auto list = links(from, level);
  if (list[0] + 1 < list.size()) {
    list[++list[0]] = to;
    return;
  }
  const code_query query(codes[from].decode(dimension_));
  std::vector<scored_slot> candidates{{codes[to].cosine(query), to}};
  for (const auto slot : neighbours_in(list)) {
    candidates.push_back({codes[slot].cosine(query), slot});
  }
  std::ranges::stable_sort(candidates, higher_cosine());
  choose_neighbours(codes, candidates, list);
}

void hnsw_graph::grow(std::span<const vector_code> codes) {
  const auto slot = static_cast<std::uint32_t>(size());
  // Each level has one in 16 of the slots of the level below.
  const auto top =
      static_cast<std::size_t>(std::countr_zero(messages::substream(seed_, "level", slot)) / 4);
  upper_.emplace_back(top * hnsw_upper_list);
  base_.resize(base_.size() + hnsw_base_list);
  visited_.push_back(0);
  if (slot == 0) return;
  const code_query query(codes[slot].decode(dimension_));
  scored_slot start = descend(codes, query, top);
  for (std::size_t level = std::min(top, top_level(entry_)) + 1; level-- > 0;) {
    const auto near = search_level(codes, query, start, level, hnsw_construction_candidates, {});
    const auto list = links(slot, level).first(hnsw_upper_list);
    choose_neighbours(codes, near, list);
    for (const auto neighbour : neighbours_in(list)) link(codes, neighbour, slot, level);
    start = near.front();
  }
  if (top > top_level(entry_)) entry_ = slot;
}

std::vector<scored_slot> hnsw_graph::search(std::span<const vector_code> codes,
                                            const code_query& query, std::size_t count,
                                            const slot_filter& admits) {
  if (size() == 0 || count == 0) return {};
  return search_level(codes, query, descend(codes, query, 0), 0, count, admits);
}

}  // namespace starling::optimizers
