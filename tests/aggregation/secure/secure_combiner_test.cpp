#include "aggregation/secure/secure_combiner.hpp"

#include <algorithm>

#include <doctest/doctest.h>

#include "tests/aggregation/secure/test_bucket.hpp"

using namespace secure_test;

namespace {

using members = std::vector<member_index>;

/// Tries every way in which each member can stop at one of the five steps or stay, with at most
/// `dropouts_max` dropouts.
void check_dropouts(bucket_terms terms, std::size_t dropouts_max) {
  const test_bucket bucket(terms);
  std::size_t patterns = 1;
  for (std::size_t i = 0; i < terms.size; ++i) patterns *= 6;
  for (std::size_t pattern = 0; pattern < patterns; ++pattern) {
    std::vector<secure_step> silent_from;
    members survivors;
    for (std::size_t rest = pattern; silent_from.size() < terms.size; rest /= 6) {
      const auto step = static_cast<secure_step>(rest % 6);
      if (step > secure_step::input) survivors.push_back(member_index(silent_from.size()));
      silent_from.push_back(step);
    }
    const auto stay = std::size_t(std::ranges::count(silent_from, secure_step::finished));
    if (terms.size - stay > dropouts_max) continue;
    CAPTURE(pattern);
    test_sum sum(bucket);
    sum.silent_from = silent_from;
    sum.run_until(secure_step::finished);
    REQUIRE(sum.leader.sum().has_value() == (stay >= terms.threshold));
    if (stay < terms.threshold) continue;
    REQUIRE(sum.leader.sum()->survivors == survivors);
    REQUIRE(sum.leader.sum()->sum == bucket.plain_sum(survivors));
  }
}

}  // namespace

TEST_CASE("a secure sum equals the plain sum for every allowed dropout at every step") {
  check_dropouts({2, 2, 0}, 1);
  check_dropouts({3, 2, 0}, 2);
  check_dropouts({4, 3, 1}, 2);
  check_dropouts({5, 3, 0}, 2);
}

TEST_CASE("a secure sum of 10 survives three dropouts in different steps, over many blocks") {
  const test_bucket bucket({10, 7, 2}, 10'001);
  test_sum sum(bucket);
  sum.silent_from[0] = secure_step::input;
  sum.silent_from[4] = secure_step::input;
  sum.silent_from[9] = secure_step::reveal;
  sum.run_until(secure_step::finished);
  CHECK(sum.leader.sum().value().sum == bucket.plain_sum({1, 2, 3, 5, 6, 7, 8, 9}));
}

TEST_CASE("an observer computes the sum from inputs and revealed shares in any order") {
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.silent_from[1] = secure_step::input;
  sum.run_until(secure_step::finished);
  std::vector<std::pair<member_index, secure_step>> order;
  for (const member_index i : {0U, 2U, 3U}) {
    for (const auto step : {secure_step::input, secure_step::reveal}) order.emplace_back(i, step);
  }
  do {
    secure_combiner observer(bucket.session, combiner_role::observer);
    for (const auto& [member, step] : order) {
      REQUIRE_FALSE(observer.missing().empty());
      REQUIRE(observer.repeat().empty());
      REQUIRE(observer.receive(member, sum.sent(member, step)).value().empty());
    }
    REQUIRE(observer.sum().value().sum == bucket.plain_sum({0, 2, 3}));
  } while (std::ranges::next_permutation(order).found);
}

TEST_CASE("a restarted leader catches up from the packets that the members send again") {
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.run_until(secure_step::reveal);
  sum.leader = secure_combiner(bucket.session, combiner_role::leader);
  for (member_index i = 0; i < 4; ++i) {
    for (const auto& sent : sum.members[i].sent()) REQUIRE(sum.leader.receive(i, sent.packet));
  }
  sum.pending = sum.leader.repeat();
  sum.run_step();
  CHECK(sum.leader.sum().value().sum == bucket.plain_sum({0, 1, 2, 3}));
}

TEST_CASE("a leader repeats its request to the missing members, and waits below the threshold") {
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.run_until(secure_step::input);
  const auto requests = sum.pending;
  sum.silent_from[1] = sum.silent_from[2] = secure_step::input;
  sum.run_step();
  CHECK(sum.leader.step() == secure_step::input);
  CHECK(sum.leader.missing() == members{1, 2});
  const auto again = sum.leader.repeat();
  REQUIRE(again.size() == 2);
  CHECK(again[1].to == 2);
  CHECK(again[1].packet == requests[2].packet);
}

TEST_CASE("a member with another model, or with forged or weak keys, is a dropout") {
  const test_bucket bucket;
  test_bucket other;
  other.session.base_model.value[1] = std::byte{1};
  test_sum sum(bucket);
  const auto rejection = [&](const secure_packet& packet, member_index from = 3) {
    return sum.leader.receive(from, packet).error();
  };
  CHECK(rejection(other.begin(3)->sent()[0].packet) == secure_rejection::wrong_session);
  CHECK(rejection(sum.sent(2, secure_step::keys)) == secure_rejection::malformed);
  CHECK(rejection(sum.sent(3, secure_step::keys), 4) == secure_rejection::malformed);
  CHECK(rejection(bucket.packet(key_list{})) == secure_rejection::malformed);
  auto keys = body_of<signed_keys>(sum.sent(3, secure_step::keys));
  keys.channel_key = {};
  CHECK(rejection(bucket.packet(keys)) == secure_rejection::bad_signature);
  keys.signature = bucket.signers[3].sign(key_statement(bucket.digest, keys));
  CHECK(rejection(bucket.packet(keys)) == secure_rejection::bad_key);
  sum.silent_from[3] = secure_step::keys;
  sum.run_until(secure_step::finished);
  CHECK(sum.leader.sum().value().sum == bucket.plain_sum({0, 1, 2}));
}

TEST_CASE("a member that omits a share, masks against others or signs wrongly is a dropout") {
  const test_bucket bucket;
  test_sum sum(bucket);
  members survivors{0, 1, 2};
  SUBCASE("shares") {
    REQUIRE(sum.leader.receive(3, bucket.packet(share_upload{{{0, {}}}})));
  }
  SUBCASE("input") {
    const starling::messages::shared_bytes words(std::vector<std::byte>(20));
    REQUIRE(sum.leader.receive(3, {bucket.packet(masked_input{}).control, words}));
  }
  SUBCASE("confirmation") {
    REQUIRE(sum.leader.receive(3, bucket.packet(confirmation{3, {}})));
    sum.run_until(secure_step::confirm);
    CHECK(sum.leader.receive(3, bucket.packet(confirmation{3, {}})).error() ==
          secure_rejection::bad_signature);
    sum.silent_from[3] = secure_step::confirm;
    survivors.push_back(3);
  }
  sum.run_until(secure_step::finished);
  CHECK(sum.leader.sum().value().sum == bucket.plain_sum(survivors));
}

TEST_CASE("a sum survives members whose own leaders have dropped another member") {
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.run_until(secure_step::shares);
  const auto follow_leader_without = [&](member_index member, member_index dropped) {
    auto list = body_of<key_list>(sum.pending.at(member).packet);
    list.keys.erase(list.keys.begin() + dropped);
    REQUIRE(sum.members[member].receive(bucket.packet(list)));
  };
  members survivors;
  SUBCASE("two that cannot reach each other") {
    follow_leader_without(0, 2);
    follow_leader_without(2, 0);
    survivors = {1, 2, 3};
  }
  SUBCASE("one that came too late for two") {
    follow_leader_without(1, 3);
    follow_leader_without(2, 3);
    survivors = {0, 1, 2};
  }
  SUBCASE("one that crashed while it sent its keys") {
    follow_leader_without(0, 2);
    sum.silent_from[2] = secure_step::shares;
    survivors = {0, 1, 3};
  }
  sum.run_until(secure_step::finished);
  const auto& result = sum.leader.sum();
  CHECK((result && result->survivors == survivors));
  CHECK((result && result->sum == bucket.plain_sum(survivors)));
}

TEST_CASE("a false share of a seed or of a key gives no sum instead of a wrong one") {
  const test_bucket bucket;
  for (const std::size_t owner : {1U, 3U}) {
    test_sum sum(bucket);
    sum.silent_from[3] = secure_step::input;
    sum.run_until(secure_step::reveal);
    auto revealed =
        body_of<revealed_shares>(sum.members[0].receive(sum.pending[0].packet)->value().packet);
    revealed.shares[owner].value.fill(std::byte{0xff});
    REQUIRE(sum.leader.receive(0, bucket.packet(revealed)));
    sum.run_step();
    CHECK(sum.leader.step() == secure_step::finished);
    CHECK_FALSE(sum.leader.sum());
  }
}

TEST_CASE("shares revealed for other lists do not count") {
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.run_until(secure_step::reveal);
  auto revealed =
      body_of<revealed_shares>(sum.members[0].receive(sum.pending[0].packet)->value().packet);
  revealed.survivors = {0, 1};
  CHECK(sum.leader.receive(0, bucket.packet(revealed)).error() == secure_rejection::too_few);
  revealed.survivors = {1, 2, 3};
  CHECK(sum.leader.receive(0, bucket.packet(revealed)).error() == secure_rejection::inconsistent);
  revealed.survivors = {0, 1, 2};
  REQUIRE(sum.leader.receive(0, bucket.packet(revealed)));
  sum.run_step();
  CHECK(sum.leader.sum().value().sum == bucket.plain_sum({0, 1, 2, 3}));
}
