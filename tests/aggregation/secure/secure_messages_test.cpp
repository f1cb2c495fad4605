#include "aggregation/secure/secure_messages.hpp"

#include <cstdint>
#include <fstream>
#include <map>
#include <string>

#include <doctest/doctest.h>

#include "tests/aggregation/secure/test_bucket.hpp"
#include "tests/support/places.hpp"

using namespace secure_test;
using starling::messages::shared_bytes;

namespace {

std::string decoded(const test_bucket& bucket, const secure_packet& packet) {
  const auto body = decode_packet(packet, bucket.session, bucket.digest);
  return body ? "accepted" : std::string(to_string(body.error()));
}

}  // namespace

TEST_CASE("a secure sum sends the bytes that an independent implementation computes") {
  std::map<std::string, std::string> golden;
  std::ifstream file(support::source_folder() / "tests/aggregation/secure/golden.txt");
  for (std::string name, hex; file >> name >> hex;) golden[name] = hex;
  const test_bucket bucket;
  test_sum sum(bucket);
  sum.silent_from[3] = secure_step::input;
  std::map<std::string, std::string> sent;
  for (const char* name : {"key_list", "share_delivery", "survivor_list", "confirmation_list"}) {
    sum.run_step();
    sent[name] = starling::messages::to_hex(sum.pending.at(1).packet.control.bytes());
  }
  sum.run_step();
  std::size_t step = 0;
  for (const char* name :
       {"signed_keys", "share_upload", "masked_input", "confirmation", "revealed_shares"}) {
    sent[name] =
        starling::messages::to_hex(sum.members[1].sent().at(step++).packet.control.bytes());
  }
  sent["words"] = starling::messages::to_hex(sum.sent(1, secure_step::input).words.bytes());
  for (const auto& entry : sent) CHECK_MESSAGE(entry.second == golden[entry.first], entry.first);
}

TEST_CASE("a list that repeats, descends or leaves the bucket is malformed") {
  const test_bucket bucket;
  CHECK(decoded(bucket, bucket.packet(survivor_list{{0, 1, 3}})) == "accepted");
  for (const auto& list : std::vector<std::vector<member_index>>{
           {0, 0, 1}, {1, 0, 2}, {0, 1, 4}, {0, UINT32_MAX}, {0, 1, 2, 3, 4}}) {
    CHECK(decoded(bucket, bucket.packet(survivor_list{list})) == "malformed");
  }
  CHECK(decoded(bucket, bucket.packet(key_list{{{}, {}}})) == "malformed");
  CHECK(decoded(bucket, bucket.packet(share_upload{{{}, {}}})) == "malformed");
  CHECK(decoded(bucket, bucket.packet(share_delivery{{{}, {}}})) == "malformed");
  CHECK(decoded(bucket, bucket.packet(confirmation_list{{{}, {}}})) == "malformed");
  CHECK(decoded(bucket, bucket.packet(confirmation{4, {}})) == "malformed");
  CHECK(decoded(bucket, bucket.packet(revealed_shares{{{}}, {0}, {}})) == "malformed");
}

TEST_CASE("only a masked input has words, four bytes for each integer") {
  const test_bucket bucket;
  const auto input = bucket.packet(masked_input{}).control;
  const std::vector<std::byte> zeros(21);
  const shared_bytes words(zeros);
  CHECK(decoded(bucket, {input, words.part(0, 20)}) == "accepted");
  CHECK(decoded(bucket, {input, words}) == "malformed");
  CHECK(decoded(bucket, {input, {}}) == "malformed");
  CHECK(decoded(bucket, {bucket.packet(confirmation{}).control, words.part(0, 20)}) == "malformed");
}

TEST_CASE("a secure packet of another session or version, or cut short, is rejected") {
  const test_bucket bucket;
  CHECK(decoded(bucket, {encode_control({}, confirmation{}), {}}) == "wrong_session");
  auto control = bucket.packet(confirmation{}).control;
  for (std::size_t size = 0; size < control.size(); ++size) {
    REQUIRE(decoded(bucket, {control.part(0, size), {}}) == "malformed");
  }
  control.mutate()[1] = std::byte{2};
  CHECK(decoded(bucket, {control, {}}) == "malformed");
}

TEST_CASE("the largest message of the largest bucket is within the limit") {
  const test_bucket bucket({bucket_size_max, bucket_size_max, 0});
  revealed_shares revealed;
  for (member_index i = 0; i < bucket_size_max; ++i) {
    revealed.masked_against.emplace_back().member = i;
    revealed.survivors.push_back(i);
    revealed.shares.emplace_back();
  }
  CHECK(decoded(bucket, bucket.packet(revealed)) == "accepted");
}
