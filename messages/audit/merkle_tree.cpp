#include "messages/audit/merkle_tree.hpp"

#include <algorithm>
#include <bit>
#include <initializer_list>

#include <sodium/crypto_hash_sha256.h>

#include "messages/security/octets.hpp"

namespace starling::messages {

namespace {

merkle_hash hash_of_parts(std::initializer_list<std::span<const std::byte>> parts) {
  crypto_hash_sha256_state state;
  crypto_hash_sha256_init(&state);
  for (const auto part : parts) {
    if (!part.empty()) crypto_hash_sha256_update(&state, sodium_bytes(part), part.size());
  }
  merkle_hash out;
  crypto_hash_sha256_final(&state, sodium_output(std::span(out.value)));
  return out;
}

merkle_hash node_hash(const merkle_hash& left, const merkle_hash& right) {
  constexpr std::array prefix{std::byte{1}};
  return hash_of_parts({prefix, left.bytes(), right.bytes()});
}

/// The size of the left subtree of a tree with `count` > 1 leaves.
std::uint64_t left_leaves(std::uint64_t count) {
  return std::bit_floor(count - 1);
}

/// A node on its way to the root: its index, and that of the last node of its level.
struct merkle_cursor {
  std::uint64_t index;
  std::uint64_t last;

  void ascend() {
    index >>= 1U;
    last >>= 1U;
  }
  /// Moves past the next node of a proof, and returns whether that node is on the left.
  bool step() {
    const bool on_left = index % 2 == 1 || index == last;
    while (on_left && index % 2 == 0 && index != 0) ascend();
    ascend();
    return on_left;
  }
};

}  // namespace

merkle_hash leaf_hash(std::span<const std::byte> record) {
  constexpr std::array prefix{std::byte{0}};
  return hash_of_parts({prefix, record});
}

void merkle_frontier::append(const merkle_hash& leaf) {
  auto hash = leaf;
  for (auto merges = std::countr_one(size_); merges > 0; --merges) {
    hash = node_hash(subtrees_.back(), hash);
    subtrees_.pop_back();
  }
  subtrees_.push_back(hash);
  ++size_;
}

tree_head merkle_frontier::head() const {
  if (size_ == 0) return {0, hash_of_parts({})};
  auto root = subtrees_.back();
  for (auto i = subtrees_.size() - 1; i > 0; --i) root = node_hash(subtrees_[i - 1], root);
  return {size_, root};
}

void merkle_tree::append(const merkle_hash& leaf) {
  auto hash = leaf;
  for (std::size_t level = 0;; ++level) {
    if (level == levels_.size()) levels_.emplace_back();
    auto& nodes = levels_[level];
    nodes.push_back(hash);
    if (nodes.size() % 2 == 1) return;
    hash = node_hash(nodes[nodes.size() - 2], hash);
  }
}

merkle_hash merkle_tree::subtree(std::uint64_t first, std::uint64_t count) const {
  if (std::has_single_bit(count)) {
    return levels_[static_cast<std::size_t>(std::countr_zero(count))]
                  [static_cast<std::size_t>(first / count)];
  }
  const auto left = left_leaves(count);
  return node_hash(subtree(first, left), subtree(first + left, count - left));
}

tree_head merkle_tree::head(std::uint64_t leaves) const {
  return {leaves, leaves == 0 ? hash_of_parts({}) : subtree(0, leaves)};
}

merkle_proof merkle_tree::inclusion_proof(std::uint64_t index, std::uint64_t leaves) const {
  merkle_proof proof;
  std::uint64_t first = 0;
  while (leaves > 1) {
    const auto left = left_leaves(leaves);
    if (index < first + left) {
      proof.push_back(subtree(first + left, leaves - left));
      leaves = left;
    } else {
      proof.push_back(subtree(first, left));
      first += left;
      leaves -= left;
    }
  }
  std::ranges::reverse(proof);
  return proof;
}

merkle_proof merkle_tree::consistency_proof(std::uint64_t old_leaves, std::uint64_t leaves) const {
  merkle_proof proof;
  if (old_leaves == 0) return proof;
  std::uint64_t first = 0;
  while (first + leaves != old_leaves) {
    const auto left = left_leaves(leaves);
    if (old_leaves <= first + left) {
      proof.push_back(subtree(first + left, leaves - left));
      leaves = left;
    } else {
      proof.push_back(subtree(first, left));
      first += left;
      leaves -= left;
    }
  }
  // A subtree that starts at leaf 0 is the old tree, whose root the verifier has.
  if (first != 0) proof.push_back(subtree(first, leaves));
  std::ranges::reverse(proof);
  return proof;
}

bool verify_inclusion(const merkle_hash& leaf, std::uint64_t index, const tree_head& head,
                      std::span<const merkle_hash> proof) {
  if (index >= head.size) return false;
  merkle_cursor at{index, head.size - 1};
  auto root = leaf;
  for (const auto& node : proof) {
    if (at.last == 0) return false;
    root = at.step() ? node_hash(node, root) : node_hash(root, node);
  }
  return at.last == 0 && root == head.root;
}

bool verify_consistency(const tree_head& older, const tree_head& newer,
                        std::span<const merkle_hash> proof) {
  if (older.size >= newer.size) return older == newer && proof.empty();
  if (older.size == 0) return proof.empty() && older.root == hash_of_parts({});
  if (proof.empty()) return false;
  auto old_root = older.root;
  if (!std::has_single_bit(older.size)) {
    old_root = proof.front();
    proof = proof.subspan(1);
  }
  auto new_root = old_root;
  merkle_cursor at{older.size - 1, newer.size - 1};
  while (at.index % 2 == 1) at.ascend();
  for (const auto& node : proof) {
    if (at.last == 0) return false;
    if (at.step()) {
      old_root = node_hash(node, old_root);
      new_root = node_hash(node, new_root);
    } else {
      new_root = node_hash(new_root, node);
    }
  }
  return at.last == 0 && old_root == older.root && new_root == newer.root;
}

}  // namespace starling::messages
