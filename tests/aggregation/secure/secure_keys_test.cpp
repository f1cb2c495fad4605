#include "aggregation/secure/secure_keys.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include "tests/aggregation/secure/test_bucket.hpp"

using namespace secure_test;

TEST_CASE("two members derive the same pairwise mask, and another in another session") {
  const secure_digest session;
  const secure_digest other{{std::byte{1}}};
  const auto a = mask_pair_of(session, numbered_secret<shamir_scalar>(1));
  const auto b = mask_pair_of(session, numbered_secret<shamir_scalar>(2));
  const signed_keys of_a{0, {}, {}, a.public_key(), {}, {}};
  const signed_keys of_b{1, {}, {}, b.public_key(), {}, {}};
  const auto at_a = pairwise_mask_key(session, a, 0, of_b).value();
  const auto at_b = pairwise_mask_key(session, b, 1, of_a).value();
  const auto elsewhere = pairwise_mask_key(other, b, 1, of_a).value();
  CHECK(std::ranges::equal(at_a.bytes(), at_b.bytes()));
  CHECK_FALSE(std::ranges::equal(at_a.bytes(), elsewhere.bytes()));
  CHECK_FALSE(pairwise_mask_key(session, a, 0, signed_keys{}));
  CHECK_FALSE(channel_secret(session, a, signed_keys{}));
}

TEST_CASE("the published hash of a seed is not the key of its mask") {
  const auto seed = numbered_secret<shamir_scalar>(1);
  const auto key = self_mask_key({}, seed);
  const auto hash = seed_hash_of({}, seed);
  CHECK_FALSE(std::ranges::equal(key.bytes(), hash.bytes()));
}

TEST_CASE("encrypted shares open only unchanged, on their channel and in their direction") {
  const auto channel = numbered_secret<starling::messages::key_material>(1);
  const auto shares = numbered_secret<share_pair>(77);
  const auto encrypted = encrypt_shares(channel, 0, 1, shares);
  const auto opened = decrypt_shares(channel, 0, 1, encrypted).value();
  CHECK(std::ranges::equal(opened.bytes(), shares.bytes()));
  CHECK_FALSE(decrypt_shares(channel, 1, 0, encrypted));
  CHECK_FALSE(decrypt_shares({}, 0, 1, encrypted));
  for (std::size_t i = 0; i < encrypted_shares::size; ++i) {
    auto changed = encrypted;
    changed.value[i] ^= std::byte{1};
    REQUIRE_FALSE(decrypt_shares(channel, 0, 1, changed));
  }
}
