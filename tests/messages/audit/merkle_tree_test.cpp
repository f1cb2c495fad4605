#include "messages/audit/merkle_tree.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <optional>
#include <string>

#include <nlohmann/json.hpp>

#include "messages/text/base64.hpp"
#include "tests/support/places.hpp"

using namespace starling::messages;
using nlohmann::json;

namespace {

/// Null, with a message, where the vectors are absent.
json merkle_vectors() {
  std::ifstream file(support::data_folder() / "privacy" / "merkle.json");
  if (file) return json::parse(file);
  MESSAGE("skipped: no privacy/merkle.json in STARLING_TEST_DATA");
  return {};
}

/// Remembers whether all hashes of a vector had the right length, which the types demand.
struct hash_reader {
  bool well_formed = true;

  merkle_hash one(const json& hex) {
    const auto hash = octets_from_hex<merkle_hash>(hex.get<std::string>());
    well_formed = well_formed && hash;
    return hash.value_or(merkle_hash{});
  }
  merkle_proof all(const json& list) {
    merkle_proof proof;
    for (const auto& hex : list) proof.push_back(one(hex));
    return proof;
  }
};

merkle_hash counting_leaf(std::uint64_t index) {
  return leaf_hash(text_bytes(std::to_string(index)));
}

merkle_tree counting_tree(std::uint64_t size) {
  merkle_tree tree;
  while (tree.size() < size) tree.append(counting_leaf(tree.size()));
  return tree;
}

}  // namespace

TEST_CASE("Merkle trees have the published roots") {
  const auto vectors = merkle_vectors();
  if (vectors.is_null()) return;
  merkle_tree tree;
  merkle_frontier frontier;
  CHECK(to_hex(frontier.head().root.bytes()) == vectors["roots"][0].get<std::string>());
  for (const auto& hex : vectors["leaves"]) {
    std::vector<std::byte> record(hex.get<std::string>().size() / 2);
    REQUIRE(from_hex(hex.get<std::string>(), record));
    tree.append(leaf_hash(record));
    frontier.append(leaf_hash(record));
    CHECK(frontier.head() == tree.head(tree.size()));
  }
  REQUIRE(tree.size() == 8);
  for (std::size_t size = 0; size <= 8; ++size) {
    CHECK(to_hex(tree.head(size).root.bytes()) == vectors["roots"][size].get<std::string>());
  }
}

TEST_CASE("the published Merkle proofs get the published verdicts") {
  const auto vectors = merkle_vectors();
  if (vectors.is_null()) return;
  REQUIRE(vectors["inclusion"].size() == 98);
  for (const auto& one : vectors["inclusion"]) {
    hash_reader read;
    const bool holds = verify_inclusion(
        read.one(one["leaf_hash"]), one["index"].get<std::uint64_t>(),
        {one["size"].get<std::uint64_t>(), read.one(one["root"])}, read.all(one["proof"]));
    CHECK_MESSAGE((holds && read.well_formed) == one["valid"].get<bool>(), one.dump());
  }
  REQUIRE(vectors["consistency"].size() == 88);
  for (const auto& one : vectors["consistency"]) {
    hash_reader read;
    const bool holds = verify_consistency(
        {one["old_size"].get<std::uint64_t>(), read.one(one["old_root"])},
        {one["size"].get<std::uint64_t>(), read.one(one["root"])}, read.all(one["proof"]));
    CHECK_MESSAGE((holds && read.well_formed) == one["valid"].get<bool>(), one.dump());
  }
}

TEST_CASE("a Merkle tree makes the reference proofs") {
  const auto vectors = merkle_vectors();
  if (vectors.is_null()) return;
  const auto tree = counting_tree(4097);
  REQUIRE(vectors["counting"].size() == 7);
  for (const auto& one : vectors["counting"]) {
    hash_reader read;
    const auto size = one["size"].get<std::uint64_t>();
    const auto old_size = one["old_size"].get<std::uint64_t>();
    CHECK(tree.head(size).root == read.one(one["root"]));
    CHECK(tree.head(old_size).root == read.one(one["old_root"]));
    CHECK(tree.inclusion_proof(one["index"].get<std::uint64_t>(), size) ==
          read.all(one["inclusion"]));
    CHECK(tree.consistency_proof(old_size, size) == read.all(one["consistency"]));
  }
}

TEST_CASE("every proof of a small Merkle tree holds, and none with a changed node") {
  const auto tree = counting_tree(33);
  for (std::uint64_t size = 1; size <= tree.size(); ++size) {
    const auto head = tree.head(size);
    for (std::uint64_t i = 0; i < size; ++i) {
      CHECK(verify_inclusion(counting_leaf(i), i, head, tree.inclusion_proof(i, size)));
      CHECK(!verify_inclusion(counting_leaf(size), i, head, tree.inclusion_proof(i, size)));
    }
    for (std::uint64_t old_size = 0; old_size <= size; ++old_size) {
      auto proof = tree.consistency_proof(old_size, size);
      CHECK(verify_consistency(tree.head(old_size), head, proof));
      for (auto& node : proof) {
        node.value[0] ^= std::byte{1};
        CHECK(!verify_consistency(tree.head(old_size), head, proof));
        node.value[0] ^= std::byte{1};
      }
    }
  }
}
