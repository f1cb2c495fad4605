#include "aggregation/secure/secure_member.hpp"

#include <string>

#include <doctest/doctest.h>

#include "tests/aggregation/secure/test_bucket.hpp"

using namespace secure_test;

namespace {

/// A dishonest combiner's view: the honest request of one step, and member 0 to try others on.
struct before_step {
  explicit before_step(secure_step step) { sum.run_until(step); }

  template <class Body>
  [[nodiscard]] Body honest() const {
    return body_of<Body>(sum.pending.at(0).packet);
  }
  std::string send(secure_body body, member_index to = 0) {
    const auto answer = sum.members[to].receive(bucket.packet(std::move(body)));
    return answer ? "answered" : std::string(to_string(answer.error()));
  }

  test_bucket bucket;
  test_sum sum{bucket};
};

}  // namespace

TEST_CASE("a member takes part once in a round, and only under its own key and secure terms") {
  test_bucket bucket;
  CHECK(bucket.begin(0, {6}));
  CHECK(bucket.begin(0, {7}).error() == secure_refusal::round_used);
  CHECK(bucket.begin(0, {8}).error() == secure_refusal::round_used);
  for (const member_index other : {1U, 4U}) {
    CHECK(secure_member::begin(bucket.session, other, bucket.signers[0], {}, {}).error() ==
          secure_refusal::invalid_session);
  }
  bucket.session.terms.colluders_max = 2;
  CHECK(bucket.begin(0).error() == secure_refusal::invalid_session);
}

TEST_CASE("a member rejects key lists that are short, forged, weak or without its own keys") {
  before_step at(secure_step::shares);
  const auto honest = at.honest<key_list>();
  const auto resign = [&](signed_keys& keys, member_index by) {
    keys.signer = at.bucket.signers[by].public_key();
    keys.signature = at.bucket.signers[by].sign(key_statement(at.bucket.digest, keys));
  };
  CHECK(at.send(key_list{{honest.keys[0], honest.keys[1]}}) == "too_few");
  CHECK(at.send(key_list{{honest.keys[1], honest.keys[2], honest.keys[3]}}) == "excluded");
  auto list = honest;
  list.keys[0] = body_of<signed_keys>(at.bucket.begin(0, {}, 1)->sent()[0].packet);
  CHECK(at.send(list) == "excluded");
  list = honest;
  list.keys[2].mask_key = list.keys[3].mask_key;
  CHECK(at.send(list) == "bad_signature");
  resign(list.keys[2], 3);
  CHECK(at.send(list) == "bad_signature");
  list = honest;
  list.keys[3].mask_key = {};
  resign(list.keys[3], 3);
  CHECK(at.send(list) == "bad_key");
  CHECK(at.send(honest) == "answered");
  CHECK(at.send(honest) == "repeated");
}

TEST_CASE("a member rejects the keys of a member that was given another model") {
  before_step at(secure_step::shares);
  test_bucket other;
  other.session.base_model.value[1] = std::byte{1};
  auto list = at.honest<key_list>();
  list.keys[1] = body_of<signed_keys>(other.begin(1)->sent()[0].packet);
  CHECK(at.send(list) == "bad_signature");
}

TEST_CASE("a member rejects shares that are too few, changed, reflected or meant for another") {
  before_step at(secure_step::input);
  const auto honest = at.honest<share_delivery>();
  CHECK(at.send(share_delivery{{honest.shares[0]}}) == "too_few");
  auto delivery = honest;
  delivery.shares[2].shares.value[0] ^= std::byte{1};
  CHECK(at.send(delivery) == "bad_share");
  CHECK(at.send(share_delivery{
            body_of<share_upload>(at.sum.sent(0, secure_step::shares)).shares}) == "bad_share");
  CHECK(at.send(share_delivery{{honest.shares[1], honest.shares[2]}}, 1) == "bad_share");
  delivery = honest;
  delivery.shares[0].member = 0;
  CHECK(at.send(delivery) == "inconsistent");
  CHECK(at.send(honest) == "answered");
  CHECK(at.send(honest) == "repeated");
}

TEST_CASE("a member masks its first input once the shares are there, whichever comes first") {
  before_step at(secure_step::shares);
  auto late = at.bucket.begin(0).value();
  REQUIRE(late.receive(at.sum.pending[0].packet));
  at.sum.run_step();
  const auto delivery = at.sum.pending[0].packet;
  CHECK_FALSE(late.receive(delivery).value());
  CHECK(late.receive(delivery).error() == secure_rejection::repeated);
  CHECK_FALSE(late.contribute(std::vector<std::int32_t>(4)));
  const auto masked = late.contribute(at.bucket.input_of(0)).value();
  CHECK_FALSE(late.contribute(at.bucket.input_of(1)));
  CHECK_FALSE(at.sum.members[0].contribute(at.bucket.input_of(1)));
  at.sum.run_step();
  CHECK(masked.packet == at.sum.sent(0, secure_step::input));
  CHECK(masked.for_all_combiners());
}

TEST_CASE("a member signs one survivor list, with itself and only those it masked against") {
  before_step at(secure_step::input);
  auto delivery = at.honest<share_delivery>();
  delivery.shares.pop_back();
  CHECK(at.send(survivor_list{{0, 1, 2}}) == "early");
  REQUIRE(at.send(delivery) == "answered");
  CHECK(at.send(survivor_list{{0, 1}}) == "too_few");
  CHECK(at.send(survivor_list{{1, 2, 3}}) == "excluded");
  CHECK(at.send(survivor_list{{0, 1, 3}}) == "inconsistent");
  CHECK(at.send(survivor_list{{0, 1, 2}}) == "answered");
  CHECK(at.send(survivor_list{{0, 1, 2}}) == "repeated");
}

TEST_CASE("a member reveals only after t different members have signed its own list") {
  before_step at(secure_step::confirm);
  for (const member_index i : {0U, 1U, 3U}) at.send(survivor_list{{0, 1, 3}}, i);
  at.send(survivor_list{{0, 2, 3}}, 2);
  const auto of = [&](member_index i) {
    return body_of<confirmation>(at.sum.sent(i, secure_step::confirm));
  };
  CHECK(at.send(confirmation_list{{of(0), of(1)}}) == "too_few");
  CHECK(at.send(confirmation_list{{of(0), of(1), of(1)}}) == "malformed");
  CHECK(at.send(confirmation_list{{of(0), of(1), of(2)}}) == "bad_signature");
  CHECK(at.send(confirmation_list{{of(0), of(1), of(3)}}, 2) == "bad_signature");
  CHECK(at.send(of(1)) == "malformed");
  CHECK(at.send(confirmation_list{{of(0), of(1), of(3)}}) == "answered");
  CHECK(at.send(confirmation_list{{of(0), of(1), of(3)}}) == "repeated");
  CHECK(at.send(survivor_list{{0, 2, 3}}) == "repeated");
}
