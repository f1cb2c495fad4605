#include "optimizers/vectors/vector_store.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <stdexcept>
#include <utility>

#include "optimizers/vectors/code_memory.hpp"
#include "optimizers/vectors/code_products.hpp"
#include "optimizers/vectors/hnsw_graph.hpp"
#include "optimizers/vectors/vector_code.hpp"

namespace starling::optimizers {

namespace {

constexpr std::array<unsigned, 5> tier_bits{32, 16, 8, 4, 1};
constexpr std::array<float, 4> tier_heat_min{0.8F, 0.4F, 0.1F, 0.01F};
constexpr float heat_per_hit = 0.25F;
constexpr std::size_t coolings_per_half_life = 8;
/// Entries that join the graph during one call.
constexpr std::size_t indexed_per_add = 4;
constexpr std::size_t indexed_per_search = 16;

std::size_t tier_for(float heat) {
  std::size_t tier = 0;
  while (tier < tier_heat_min.size() && heat <= tier_heat_min[tier]) ++tier;
  return tier;
}

/// In double precision, where the square of no float overflows or vanishes.
std::vector<float> with_unit_length(std::span<const float> vector) {
  double squares = 0;
  for (const double number : vector) squares += number * number;
  const double scale = 1 / std::sqrt(squares);
  std::vector<float> unit(vector.size());
  for (std::size_t i = 0; i < unit.size(); ++i) unit[i] = static_cast<float>(vector[i] * scale);
  return unit;
}

struct stored_vector {
  vector_key key{};
  std::vector<vector_author> authors{};  ///< Ascending. Empty: the entry was removed.
  std::vector<float> original{};         ///< Of length 1; empty below the first tier.
  float heat = 1;
  std::size_t tier = 0;
};

struct ranked_vector {
  scored_slot scored{};
  bool exact = false;
  const vector_author* author = nullptr;
};

bool query_admits(const vector_query& query, const vector_author& author) {
  return query.authors.empty() || std::ranges::binary_search(query.authors, author);
}

}  // namespace

std::optional<std::string> check_vector(std::span<const float> vector, std::size_t dimension) {
  if (vector.size() != dimension) {
    return "the vector has dimension " + std::to_string(vector.size()) + ", but the memory has " +
           std::to_string(dimension);
  }
  const auto bad = std::ranges::find_if(vector, [](float x) { return !std::isfinite(x); });
  if (bad != vector.end()) {
    return "the vector's value at index " + std::to_string(bad - vector.begin()) +
           " is not a finite float32";
  }
  if (std::ranges::any_of(vector, [](float x) { return x != 0; })) return std::nullopt;
  return "the vector is zero, so it has no direction";
}

/// `entries` and `codes` are indexed by slot. A removed entry keeps its slot and its code, through
/// which the graph still routes, until `compact` runs.
class vector_store::state {
 public:
  explicit state(options given)
      : settings(std::move(given)),
        rotation(settings.dimension, settings.seed),
        graph(settings.dimension, settings.seed) {}

  bool add(const vector_key& key, const vector_author& author, std::span<const float> vector) {
    const auto [place, is_new] = slots.try_emplace(key, static_cast<std::uint32_t>(entries.size()));
    if (is_new) {
      count_operation();
      entries.push_back({.key = key, .original = with_unit_length(vector)});
      codes.emplace_back(rotation(entries.back().original), 8, &memory);
      index(indexed_per_add);
    }
    auto& authors = entries[place->second].authors;
    const auto at = std::ranges::lower_bound(authors, author);
    if (at == authors.end() || *at != author) {
      authors.insert(at, author);
      ++entries_by_author[author];
    }
    return is_new;
  }

  void remove(stored_vector& entry, const vector_author& author) {
    if (std::erase(entry.authors, author) == 0) return;
    if (--entries_by_author[author] == 0) entries_by_author.erase(author);
    if (!entry.authors.empty()) return;
    slots.erase(entry.key);
    entry.original = std::vector<float>();
  }

  /// Frees the slots of removed entries once they are the majority. The graph then starts again.
  void compact() {
    if (entries.size() <= 2 * slots.size()) return;
    std::vector<stored_vector> kept_entries;
    std::vector<vector_code> kept_codes;
    for (std::size_t slot = 0; slot < entries.size(); ++slot) {
      if (entries[slot].authors.empty()) continue;
      slots[entries[slot].key] = static_cast<std::uint32_t>(kept_entries.size());
      kept_entries.push_back(std::move(entries[slot]));
      kept_codes.push_back(std::move(codes[slot]));
    }
    entries = std::move(kept_entries);
    codes = std::move(kept_codes);
    graph = hnsw_graph(settings.dimension, settings.seed);
  }

  void index(std::size_t count) {
    if (slots.size() <= settings.exact_max) return;
    for (; count > 0 && graph.size() < codes.size(); --count) graph.grow(codes);
  }

  /// `query.authors` is sorted and has no duplicates.
  messages::result<std::vector<vector_match>, std::string> search(const std::vector<float>& unit,
                                                                  const vector_query& query) {
    index(indexed_per_search);
    const bool is_large = admitted_max(query) > settings.exact_max;
    std::vector<ranked_vector> ranked;
    if (query.exact || (!is_large && !settings.originals)) {
      for (std::uint32_t slot = 0; slot < entries.size(); ++slot) {
        if (admits(query, slot)) ranked.push_back({{0, slot}});
      }
    } else {
      ranked = shortlist(code_query(rotation(unit)), query, is_large);
    }
    for (const ranked_vector& one : ranked)
      __builtin_prefetch(entries[one.scored.slot].original.data());
    for (ranked_vector& one : ranked) {
      rescore(one, unit);
      if (query.exact && !one.exact) {
        return messages::failure{"an exact search needs every original, and one cannot be read"};
      }
    }
    std::vector<vector_match> matches;
    for (const auto& one : select(std::move(ranked), query, query.count, query.per_author_max)) {
      const stored_vector& entry = entries[one.scored.slot];
      matches.push_back({entry.key, *one.author, std::clamp(one.scored.cosine, -1.0F, 1.0F),
                         tier_bits[entry.tier], one.exact});
      set_heat(one.scored.slot, std::min(1.0F, entry.heat + heat_per_hit));
    }
    count_operation();
    return matches;
  }

  options settings;
  code_memory memory;
  random_rotation rotation;
  hnsw_graph graph;
  std::vector<stored_vector> entries;
  std::vector<vector_code> codes;  ///< The first tier has 8-bit codes besides its originals.
  std::map<vector_key, std::uint32_t> slots;
  std::map<vector_author, std::size_t> entries_by_author;
  std::size_t operations = 0;

 private:
  [[nodiscard]] bool admits(const vector_query& query, std::uint32_t slot) const {
    return std::ranges::any_of(entries[slot].authors,
                               [&](const auto& author) { return query_admits(query, author); });
  }

  /// An upper bound: an entry counts once for each of its admitted authors.
  [[nodiscard]] std::size_t admitted_max(const vector_query& query) const {
    if (query.authors.empty()) return slots.size();
    std::size_t sum = 0;
    for (const auto& author : query.authors) {
      const auto found = entries_by_author.find(author);
      if (found != entries_by_author.end()) sum += found->second;
    }
    return std::min(sum, slots.size());
  }

  /// Returns the entries that are worth re-ranking, judged by their codes.
  std::vector<ranked_vector> shortlist(const code_query& coded, const vector_query& query,
                                       bool use_graph) {
    const auto widened = [&](std::size_t count) {
      count = std::min(count, slots.size());
      if (count == 0) return count;
      return settings.originals ? 4 * std::max<std::size_t>(count, 10) : count + count / 4 + 3;
    };
    const std::size_t count = widened(query.count);
    std::vector<ranked_vector> ranked;
    const auto scan_from = [&](std::size_t first) {
      for (auto slot = static_cast<std::uint32_t>(first); slot < entries.size(); ++slot) {
        if (admits(query, slot)) ranked.push_back({{codes[slot].cosine(coded), slot}});
      }
    };
    if (use_graph) {
      hnsw_graph::slot_filter filter;
      if (!query.authors.empty() || slots.size() < entries.size()) {
        filter = [&](std::uint32_t slot) { return admits(query, slot); };
      }
      for (const auto& one :
           graph.search(codes, coded, std::max(count, query.candidates), filter)) {
        __builtin_prefetch(&entries[one.slot].authors);
        ranked.push_back({one});
      }
      // The graph may have found too few, or too many of one author. Then only a scan is complete.
      if (select(ranked, query, query.count, query.per_author_max).size() < query.count) {
        ranked.clear();
        use_graph = false;
      }
    }
    scan_from(use_graph ? graph.size() : 0);
    if (query.per_author_max == 0) return select(std::move(ranked), query, count, 0);
    // Each author that can be among the matches needs its own margin.
    const std::size_t per_author = widened(query.per_author_max);
    const std::size_t authors = std::min(query.count, slots.size()) / query.per_author_max + 1;
    return select(std::move(ranked), query, count + authors * per_author, per_author);
  }

  /// Returns the best `count` in order, and attributes each to an author who has room.
  [[nodiscard]] std::vector<ranked_vector> select(std::vector<ranked_vector> ranked,
                                                  const vector_query& query, std::size_t count,
                                                  std::size_t per_author_max) const {
    const auto is_worse = [&](const ranked_vector& a, const ranked_vector& b) {
      if (a.scored.cosine != b.scored.cosine) return a.scored.cosine < b.scored.cosine;
      return entries[a.scored.slot].key > entries[b.scored.slot].key;
    };
    std::make_heap(ranked.begin(), ranked.end(), is_worse);
    std::map<vector_author, std::size_t> taken;
    std::vector<ranked_vector> best;
    for (; !ranked.empty() && best.size() < count; ranked.pop_back()) {
      std::pop_heap(ranked.begin(), ranked.end(), is_worse);
      for (const auto& author : entries[ranked.back().scored.slot].authors) {
        if (!query_admits(query, author)) continue;
        if (per_author_max > 0 && ++taken[author] > per_author_max) continue;
        best.push_back({ranked.back().scored, ranked.back().exact, &author});
        break;
      }
    }
    return best;
  }

  /// Empty if the reader fails or returns what `add` would have rejected.
  [[nodiscard]] std::vector<float> read_original(const vector_key& key) const {
    std::vector<float> vector(settings.dimension);
    if (!settings.originals(key, vector) || check_vector(vector, vector.size())) return {};
    return with_unit_length(vector);
  }

  void rescore(ranked_vector& one, const std::vector<float>& unit) const {
    const stored_vector& entry = entries[one.scored.slot];
    const auto read = entry.tier == 0 ? std::vector<float>() : read_original(entry.key);
    const auto& original = entry.tier == 0 ? entry.original : read;
    one.exact = !original.empty();
    if (one.exact) one.scored.cosine = float_product(unit.data(), original.data(), unit.size());
  }

  /// Every code is made from the original. An entry whose original cannot be read keeps its tier.
  void set_heat(std::uint32_t slot, float heat) {
    if (!settings.originals) return;
    stored_vector& entry = entries[slot];
    entry.heat = heat;
    const std::size_t tier = tier_for(heat);
    if (tier == entry.tier) return;
    auto original = entry.tier == 0 ? std::exchange(entry.original, {}) : read_original(entry.key);
    if (original.empty()) return;
    codes[slot] = vector_code(rotation(original), tier == 0 ? 8 : tier_bits[tier], &memory);
    entry.tier = tier;
    if (tier == 0) entry.original = std::move(original);
  }

  /// Cools a slice of the entries, so that no call re-encodes all that change their tier.
  void count_operation() {
    if (!settings.originals) return;
    const std::size_t period = settings.half_life / coolings_per_half_life;
    const float decay =
        std::exp2(-static_cast<float>(period) / static_cast<float>(settings.half_life));
    for (std::size_t slot = operations++ % period; slot < entries.size(); slot += period) {
      const stored_vector& entry = entries[slot];
      if (entry.authors.empty()) continue;
      constexpr float heat_min = 1e-6F;  // keeps the product away from slow subnormal numbers
      set_heat(static_cast<std::uint32_t>(slot), std::max(heat_min, entry.heat * decay));
    }
  }
};

vector_store::vector_store(options settings) {
  if (settings.dimension == 0 || settings.dimension > vector_dimension_max) {
    throw std::invalid_argument("the dimension must be from 1 to " +
                                std::to_string(vector_dimension_max));
  }
  if (settings.half_life < coolings_per_half_life) {
    throw std::invalid_argument("the half-life of heat must be at least 8 operations");
  }
  state_ = std::make_unique<state>(std::move(settings));
}

vector_store::vector_store(vector_store&&) noexcept = default;
vector_store& vector_store::operator=(vector_store&&) noexcept = default;
vector_store::~vector_store() = default;

messages::result<bool, std::string> vector_store::add(const vector_key& key,
                                                      const vector_author& author,
                                                      std::span<const float> vector) {
  if (auto why = check_vector(vector, dimension())) return messages::failure{*std::move(why)};
  return state_->add(key, author, vector);
}

void vector_store::remove(const vector_key& key, const vector_author& author) {
  const auto found = state_->slots.find(key);
  if (found == state_->slots.end()) return;
  state_->remove(state_->entries[found->second], author);
  state_->compact();
}

void vector_store::remove_author(const vector_author& author) {
  for (stored_vector& entry : state_->entries) state_->remove(entry, author);
  state_->compact();
}

messages::result<std::vector<vector_match>, std::string> vector_store::search(
    std::span<const float> vector, const vector_query& query) {
  if (auto why = check_vector(vector, dimension())) return messages::failure{*std::move(why)};
  vector_query sorted = query;
  std::ranges::sort(sorted.authors);
  sorted.authors.erase(std::unique(sorted.authors.begin(), sorted.authors.end()),
                       sorted.authors.end());
  return state_->search(with_unit_length(vector), sorted);
}

void vector_store::complete_index() {
  state_->index(state_->codes.size());
}

bool vector_store::contains(const vector_key& key) const {
  return state_->slots.contains(key);
}

std::size_t vector_store::size() const {
  return state_->slots.size();
}

std::size_t vector_store::dimension() const {
  return state_->settings.dimension;
}

vector_store_stats vector_store::stats() const {
  vector_store_stats all{.entries = size()};
  for (std::size_t slot = 0; slot < state_->entries.size(); ++slot) {
    const stored_vector& entry = state_->entries[slot];
    all.vector_bytes += state_->codes[slot].bytes() + entry.original.size() * sizeof(float);
    if (entry.authors.empty()) continue;
    ++all.tiers[entry.tier];
    if (slot < state_->graph.size()) ++all.indexed;
  }
  return all;
}

}  // namespace starling::optimizers
