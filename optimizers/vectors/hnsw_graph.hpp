#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "optimizers/vectors/vector_code.hpp"

namespace starling::optimizers {

/// A position in the list of codes, and its cosine to a query.
struct scored_slot {
  float cosine = 0;
  std::uint32_t slot = 0;
};

/// A hierarchical navigable small world over the first `size()` of a list of codes.
///
/// The caller owns the codes and may replace one by another precision of the same vector.
///
/// Paper: Malkov and Yashunin, "Efficient and robust approximate nearest neighbor search using
///        hierarchical navigable small world graphs", TPAMI 2020. M = 16, efConstruction = 100.
class hnsw_graph {
 public:
  using slot_filter = std::function<bool(std::uint32_t)>;

  hnsw_graph(std::size_t dimension, std::uint64_t seed) : dimension_(dimension), seed_(seed) {}

  /// Links `codes[size()]` into the graph.
  void grow(std::span<const vector_code> codes);

  /// Returns at most `count` slots that `admits` accepts, best first. The search passes through
  /// the others. An empty filter accepts all.
  std::vector<scored_slot> search(std::span<const vector_code> codes, const code_query& query,
                                  std::size_t count, const slot_filter& admits);

  [[nodiscard]] std::size_t size() const { return upper_.size(); }

 private:
  /// The number of neighbours, then room for as many as the level allows.
  std::span<std::uint32_t> links(std::uint32_t slot, std::size_t level);
  [[nodiscard]] std::size_t top_level(std::uint32_t slot) const;
  void begin_visits(std::uint32_t start);
  /// Gives `consider` those of the slots that are new to this search and may exceed `bound`.
  template <class Consider>
  void visit(std::span<const vector_code> codes, const code_query& query,
             std::span<const std::uint32_t> slots, float bound, const Consider& consider);
  /// Walks greedily through the levels above `level`, and returns where it ends.
  scored_slot descend(std::span<const vector_code> codes, const code_query& query,
                      std::size_t level);
  std::vector<scored_slot> search_level(std::span<const vector_code> codes, const code_query& query,
                                        scored_slot start, std::size_t level, std::size_t count,
                                        const slot_filter& admits);
  /// Fills `list` with those of the candidates, best first, that lie in different directions.
  void choose_neighbours(std::span<const vector_code> codes,
                         std::span<const scored_slot> candidates,
                         std::span<std::uint32_t> list) const;
  void link(std::span<const vector_code> codes, std::uint32_t from, std::uint32_t to,
            std::size_t level);

  std::size_t dimension_;
  std::uint64_t seed_;
  std::vector<std::uint32_t> base_;                ///< The lists of level 0, slot after slot.
  std::vector<std::vector<std::uint32_t>> upper_;  ///< For each slot, those of its other levels.
  std::uint32_t entry_ = 0;                        ///< A slot of the highest level.
  std::vector<std::uint8_t> visited_;              ///< Equal to `visit_` if this search was there.
  std::uint8_t visit_ = 0;
};

}  // namespace starling::optimizers
