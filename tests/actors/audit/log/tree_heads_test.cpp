#include "actors/audit/log/tree_heads.hpp"

#include <doctest/doctest.h>

#include "tests/actors/audit/audit_keys.hpp"

using namespace starling::actors;
using namespace starling::messages;

namespace {

tree_heads sample_heads() {
  const auto own = audit_keys::key(1);
  const auto other = audit_keys::key(2);
  tree_heads heads{{own->public_key(), sign_head("starling/a", {3, {}}, *own)}};
  auto cosigned = heads.own.note;
  cosigned.signatures.push_back(cosign(cosigned, 5, *other));
  heads.cosigned = {{other->public_key(), cosigned}};
  const auto seen = sign_head("starling/b", {2, {}}, *other);
  heads.witnessed = {{other->public_key(), seen}};
  heads.forks = {{other->public_key(), seen, sign_head("starling/b", {2, leaf_hash({})}, *other)}};
  return heads;
}

}  // namespace

TEST_CASE("tree heads are read as they were written") {
  const auto read = parse_tree_heads(to_json(sample_heads()));
  REQUIRE(read);
  CHECK(*read == sample_heads());
}

TEST_CASE("tree heads with an invalid signature or an invented fork are rejected") {
  auto heads = sample_heads();
  SUBCASE("own") {
    ++heads.own.note.head.size;
  }
  SUBCASE("cosigned") {
    heads.cosigned[0].key = audit_keys::key(3)->public_key();
  }
  SUBCASE("witnessed") {
    heads.witnessed[0].key = heads.own.key;
  }
  SUBCASE("fork") {
    heads.forks[0].second = heads.forks[0].first;
  }
  CHECK(parse_tree_heads(to_json(heads)).error() == "a signature in it is invalid");
}

TEST_CASE("tree heads of another format, or beyond the limits, are rejected") {
  CHECK(parse_tree_heads(R"({"format":"starling/tree-heads/2"})").error() ==
        "its format is not starling/tree-heads/1");
  CHECK(parse_tree_heads("[]").error() == "it is not a list of tree heads");
  CHECK(!parse_tree_heads(std::string(tree_heads_bytes_max + 1, ' ')));
  auto heads = sample_heads();
  heads.witnessed.resize(tree_heads_max + 1, heads.witnessed[0]);
  CHECK(parse_tree_heads(to_json(heads)).error() ==
        "witnessed is not a list of at most 4,096 entries");
}
