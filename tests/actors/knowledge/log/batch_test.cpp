#include "actors/knowledge/log/batch.hpp"

#include <cmath>

#include <doctest/doctest.h>

#include "actors/knowledge/log/author_log.hpp"
#include "actors/knowledge/log/ban_record.hpp"
#include "tests/actors/knowledge/replicas.hpp"

using namespace starling::knowledge;
using namespace replica_testing;

namespace {

batch batch_at(std::uint64_t sequence, std::vector<log_position> replaces = {}) {
  batch content{.network = "starling", .position = {7, sequence}, .replaces = std::move(replaces)};
  content.entries.fields.push_back({1, "node", "field", 2.5});
  return content;
}

bytes signed_by(std::size_t agent, const batch& content) {
  return sign_batch(content, *identity_of(agent));
}

shared_batch held(const batch& content) {
  return std::make_shared<const batch>(must(decode_batch(signed_by(1, content))));
}

bool wins_tie(const field_value& a, const field_value& b) {
  const field_entry first{1, "n", "f", a};
  const field_entry second{1, "n", "f", b};
  return supersedes(first, second) && !supersedes(second, first);
}

}  // namespace

TEST_CASE("a batch with any byte changed, or cut anywhere, is rejected") {
  batch content = batch_at(1);
  content.invitation = invitation_of(1);
  const bytes valid = signed_by(1, content);
  batch_verifier verifier;
  const auto accepts = [&](std::span<const std::byte> input) {
    return static_cast<bool>(verifier.verify(input, hash_of_batch(input)));
  };
  REQUIRE(accepts(valid));
  for (std::size_t i = 0; i < valid.size(); ++i) {
    bytes changed = valid;
    changed[i] ^= std::byte{1};
    CHECK_FALSE(accepts(changed));
    CHECK_FALSE(accepts(std::span(valid).first(i)));
  }
  content.invitation->role = "coordinator";
  CHECK_FALSE(accepts(signed_by(1, content)));
}

TEST_CASE("a validly signed batch is malformed if it breaks a limit") {
  const auto rejects = [](const entry_lists& entries) {
    batch content = batch_at(1);
    content.entries = entries;
    return fails(decode_batch(signed_by(1, content)), fault::malformed);
  };
  CHECK_FALSE(rejects({.patterns = {{1, "s", "a", 1, 0.5, {{"", 1}}}}}));
  CHECK(rejects({.patterns = {{1, "s", "a", 1, std::nan(""), {{"", 1}}}}}));
  CHECK(rejects({.patterns = {{1, "s", "a", 0, 0.5, {{"", 1}}}}}));
  CHECK(rejects({.patterns = {{1, "s", "a", 1, 0.5, {{"b", 1}, {"a", 1}}}}}));
  CHECK(rejects({.patterns = {{-1, "s", "a", 1, 0.5, {{"", 1}}}}}));
  CHECK(rejects({.memories = {{.text = "zero", .vector = {0, 0}}}}));
  CHECK(rejects({.memories = {{.text = "none"}}}));
  CHECK(rejects({.fields = {{1, "n", "\xed\xa0\x80", true}}}));
  CHECK(rejects({.fields = {{1, std::string(name_bytes_max + 1, 'n'), "f", true}}}));
  CHECK(rejects({.fields = {{1, "n", "f", HUGE_VAL}}}));
  const field_entry large{1, "n", "f", std::string(text_bytes_max, 'x')};
  CHECK(rejects({.fields = {large, large}}));
  CHECK_FALSE(decode_batch(signed_by(1, batch_at(0))));
  CHECK_FALSE(decode_batch(signed_by(1, batch_at(2, {{7, 2}}))));
  CHECK_FALSE(decode_batch(signed_by(1, batch_at(2, {{8, 1}}))));
}

TEST_CASE("values have JavaScript's JSON text, and ties compare it in UTF-16 units") {
  CHECK(to_json(1e21) == "1e+21");
  CHECK(to_json(1e20) == "100000000000000000000");
  CHECK(to_json(-1.5e-7) == "-1.5e-7");
  CHECK(to_json(0.000001) == "0.000001");
  CHECK(to_json(123.456) == "123.456");
  CHECK(to_json(std::string("a\"\n\x01")) == R"("a\"\n\u0001")");
  CHECK(to_json(node_link{"b"}) == R"({"#":"b"})");
  CHECK(wins_tie(9.0, 10.0));
  CHECK(wins_tie(5.0, std::string("a")));
  CHECK(wins_tie(std::string("\uFF5E"), std::string("\U0001F600")));
}

TEST_CASE("a ban names its issuer, and evidence needs two batches that conflict") {
  bytes ban = sign_ban({"starling", id_of(2), "spam"}, *identity_of(0));
  CHECK(must(verify_ban(ban)).issuer == id_of(0));
  ban[80] ^= std::byte{1};
  CHECK(fails(verify_ban(ban), fault::bad_signature));

  batch_verifier verifier;
  const bytes first = signed_by(1, batch_at(1));
  const auto proves = [&](const bytes& other) {
    return static_cast<bool>(verify_evidence(encode_evidence(first, other), verifier));
  };
  batch fork = batch_at(1);
  fork.time_ms = 1;
  batch next = batch_at(2);
  CHECK(proves(signed_by(1, fork)));
  CHECK(proves(signed_by(1, next)));
  next.previous = hash_of_batch(first);
  CHECK_FALSE(proves(signed_by(1, next)));
  CHECK_FALSE(proves(first));
  CHECK_FALSE(proves(signed_by(2, fork)));
  fork.position.incarnation = 8;
  CHECK_FALSE(proves(signed_by(1, fork)));
}

TEST_CASE("a snapshot replaces batches only once all its own have arrived") {
  author_log log;
  CHECK(log.insert(held(batch_at(1))).empty());
  CHECK(log.insert(held(batch_at(4, {{7, 2}}))).empty());
  std::vector<log_range> missing;
  log.append_missing({id_of(1), 7, 1, 5}, missing);
  REQUIRE(missing.size() == 2);
  CHECK((missing[0].first == 2 && missing[0].last == 3 && missing[1].first == 5));

  CHECK(log.insert(held(batch_at(3))).size() == 1);
  CHECK(log.replaced_up_to(7) == 2);
  missing.clear();
  log.append_missing({id_of(1), 7, 1, 4}, missing);
  CHECK(missing.empty());
}

TEST_CASE("an author's logs and bytes are limited") {
  author_log log;
  batch content = batch_at(1);
  for (std::uint64_t i = 0; i < author_logs_max; ++i) {
    content.position.incarnation = i;
    log.insert(std::make_shared<const batch>(content));
  }
  CHECK(log.has_room_for(*held(batch_at(2)), 1000));
  CHECK_FALSE(log.has_room_for(*held(batch_at(2)), 100));
  content.position.incarnation = author_logs_max;
  CHECK_FALSE(log.has_room_for(content, 1000));
}
