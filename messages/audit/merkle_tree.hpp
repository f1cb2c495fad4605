#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "messages/types/octets.hpp"

// Append-only Merkle trees with SHA-256. RFC: 9162, section 2.1.

namespace starling::messages {

using merkle_hash = octets<struct merkle_hash_tag, 32>;
using merkle_proof = std::vector<merkle_hash>;

/// No proof for a tree of fewer than 2⁶⁴ leaves is longer.
inline constexpr std::size_t merkle_proof_max = 65;

struct tree_head {
  std::uint64_t size = 0;
  merkle_hash root{};

  bool operator==(const tree_head&) const = default;
};

merkle_hash leaf_hash(std::span<const std::byte> record);

/// Computes the head of a growing tree. Memory: O(log n); it cannot make proofs.
class merkle_frontier {
 public:
  void append(const merkle_hash& leaf);
  [[nodiscard]] std::uint64_t size() const { return size_; }
  [[nodiscard]] tree_head head() const;

 private:
  std::uint64_t size_ = 0;
  std::vector<merkle_hash> subtrees_;  ///< The complete ones, largest first.
};

/// A tree that answers for each of its earlier sizes. Memory: 64 bytes per leaf.
class merkle_tree {
 public:
  void append(const merkle_hash& leaf);
  [[nodiscard]] std::uint64_t size() const { return levels_.empty() ? 0 : levels_[0].size(); }

  /// Requires: leaves <= size().
  [[nodiscard]] tree_head head(std::uint64_t leaves) const;
  /// Requires: index < leaves <= size().
  [[nodiscard]] merkle_proof inclusion_proof(std::uint64_t index, std::uint64_t leaves) const;
  /// Empty where `old_leaves` is 0 or `leaves`. Requires: old_leaves <= leaves <= size().
  [[nodiscard]] merkle_proof consistency_proof(std::uint64_t old_leaves,
                                               std::uint64_t leaves) const;

 private:
  [[nodiscard]] merkle_hash subtree(std::uint64_t first, std::uint64_t count) const;

  /// levels_[k][i] is the hash of the leaves from i · 2ᵏ to (i + 1) · 2ᵏ.
  std::vector<std::vector<merkle_hash>> levels_;
};

[[nodiscard]] bool verify_inclusion(const merkle_hash& leaf, std::uint64_t index,
                                    const tree_head& head, std::span<const merkle_hash> proof);

/// Whether `newer` extends `older`. Every tree extends the empty one, with an empty proof.
[[nodiscard]] bool verify_consistency(const tree_head& older, const tree_head& newer,
                                      std::span<const merkle_hash> proof);

}  // namespace starling::messages
