#include <doctest/doctest.h>

#include <array>
#include <map>
#include <numeric>
#include <string>

#include "actors/network/host/bulk/bulk_sender.hpp"
#include "actors/network/host/postings/posting_board.hpp"
#include "actors/network/host/wire/sealed_line.hpp"
#include "actors/network/membership/wire/member_line.hpp"
#include "messages/codec/decode.hpp"
#include "messages/codec/encode.hpp"
#include "messages/types/content_hash.hpp"
#include "tests/actors/network/host/golden/golden_lines.hpp"
#include "tests/actors/network/host/identities.hpp"
#include "tests/messages/types/shared.hpp"

// What hosts say to each other against bytes that other code made from docs/protocols/hosts.md and
// membership.md: tests/actors/network/host/golden/make_frames.py.

namespace {

using namespace starling;
using actors::sealed_line;
using identities::noon;
using identities::who;
using messages::testing::shared;

using golden::bytes_of;
using golden::hex_of;
using golden::packed;

std::map<std::string, std::string> frames() {
  return golden::lines("host_frames.hex");
}

/// The large tensor of the golden bytes: 0, 1, 2 … 19,999, in a letter.
messages::letter large_letter() {
  messages::tensor t(20'000);
  auto values = t.mutate();
  std::iota(values.begin(), values.end(), 0.0F);
  return {{2}, {5}, messages::model_update{{7}, {6}, {3}, {0.5}, std::move(t)}};
}

messages::chunk_request counted_request() {
  messages::chunk_name name;
  for (std::size_t i = 0; i < name.size; ++i) name.value[i] = static_cast<std::byte>(i);
  return {{name}};
}

messages::letter signed_vote() {
  messages::vote v{{7}, {2}, {}};
  v.model.value.fill(std::byte{'f'});
  return {{2}, {5}, v};
}

actors::posting_terms posting_terms() {
  return {"swallows", {messages::to_hex(who(1)->registration.id.value)}};
}

messages::posting rain_from(const actors::own_identity& host) {
  return actors::posting_board(posting_terms())
      .publish(0, "weather", {'r', 'a', 'i', 'n'}, host.keys, noon);
}

struct golden_hosts {
  std::shared_ptr<const actors::own_identity> a = who(1), b = who(100);
  sealed_line to_b{a, terms(*b)}, to_a{b, terms(*a)};
  messages::agreement_pair of_a{identities::seed<messages::agreement_seed>(60)};
  messages::agreement_pair of_b{identities::seed<messages::agreement_seed>(61)};

  golden_hosts() {
    REQUIRE(to_b.meet(to_a.greeting("cave", of_b, noon), of_a, noon));
    REQUIRE(to_a.meet(to_b.greeting("forest", of_a, noon), of_b, noon));
  }
  static actors::line_terms terms(const actors::own_identity& other) {
    return {messages::to_hex(other.registration.id.value), messages::role::contributor, {}};
  }
  std::string sealed(const messages::dispatch& what) {
    const auto frame = to_b.seal(what, noon);
    REQUIRE(frame);
    return hex_of(frame->bytes());
  }
};

TEST_CASE("a greeting, a parcel and a credit are made to the byte as other code makes them") {
  auto expected = frames();
  const golden_hosts hosts;
  using messages::host_frame;
  CHECK(packed(host_frame(hosts.to_b.greeting("forest", hosts.of_a, noon))) ==
        expected["greeting"]);
  const messages::parcel piece{70'000, 300, shared({'p', 'i', 'e', 'c', 'e'})};
  CHECK(packed(host_frame(piece)) == expected["parcel"]);
  CHECK(packed(host_frame(messages::credit{{1U << 20U}})) == expected["credit"]);
}

TEST_CASE("an outline and its chunk are made to the byte as other code makes them") {
  auto expected = frames();
  golden_hosts hosts;
  const auto parts = actors::bulk_sender(1U << 20U).cut(large_letter());
  REQUIRE(parts.size() == 2);
  const auto chunk = messages::encode(parts[0]);
  REQUIRE(chunk);
  messages::content_hash hash;  // as the chunk itself fills pages
  hash.add(*chunk);
  CHECK(hash.hex() == expected["chunk_hash"]);
  CHECK(hosts.sealed(messages::host_status{messages::host_phase::running, true, {9}}) ==
        expected["status"]);
  CHECK(hosts.sealed(parts[1]) == expected["outline"]);
  CHECK(hosts.sealed(counted_request()) == expected["chunk_request"]);
  CHECK(hosts.sealed(messages::chunk{shared({'f', 'o', 'u', 'r'})}) == expected["small_chunk"]);
  CHECK(hosts.sealed(signed_vote()) == expected["vote"]);
  CHECK(hosts.sealed(rain_from(*hosts.a)) == expected["posting"]);
  CHECK(hosts.sealed(messages::errand{3, 4, messages::credit{{1U << 20U}}}) == expected["errand"]);
  const messages::call_segment segment{messages::call_kind::reply, 9, 4, 70'000,
                                       shared({'p', 'i', 'e', 'c', 'e'})};
  CHECK(hosts.sealed(messages::call_frame{1ULL << 40U, 77, 300, 2, messages::call_signal::data,
                                          segment}) == expected["call_frame"]);
  const std::vector<messages::chunk_name> names(1);
  CHECK(hosts.sealed(messages::tensor_announcement{false, 5, names}) == expected["announcement"]);
  CHECK(hosts.sealed(messages::forwarded_list{{'h'}, {}, {'p'}}) == expected["forwarded_list"]);
}

TEST_CASE("what other code sealed is opened, and means what it meant there") {
  auto made = frames();
  golden_hosts hosts;
  const auto opened = [&](const std::string& name) {
    auto what = hosts.to_a.open(shared(bytes_of(made[name])), noon);
    REQUIRE_MESSAGE(what, name);
    return std::move(*what);
  };
  CHECK(std::get<messages::host_status>(opened("status")).round.value == 9);
  const auto outline = std::get<messages::outline>(opened("outline"));
  CHECK(outline.elements == 20'000);
  CHECK_FALSE(outline.wide);
  CHECK(outline.chunks.size() == 1);
  CHECK(std::get<messages::model_update>(outline.what.what).samples.value == 3);
  const auto wanted = std::get<messages::chunk_request>(opened("chunk_request"));
  CHECK(wanted.chunks == counted_request().chunks);
  CHECK(std::get<messages::chunk>(opened("small_chunk")).bytes.size() == 4);
  const auto letter = std::get<messages::letter>(opened("vote"));
  CHECK(std::get<messages::vote>(letter.what).term.value == 2);
  const auto errand = std::get<messages::errand>(opened("errand"));
  CHECK(errand.to == 4);
  CHECK(std::get<messages::credit>(errand.what).bytes.value == 1U << 20U);
  CHECK(std::get<messages::call_frame>(opened("call_frame")).segment.size == 70'000);
  const auto posting = std::get<messages::posting>(opened("posting"));
  CHECK(posting.topic == "weather");
  CHECK_FALSE(actors::posting_board(posting_terms()).hear(posting));
}

TEST_CASE("an introduction is made to the byte as other code makes it, and taken from there") {
  auto expected = frames();
  const golden_hosts hosts;
  const std::array roster = {hosts.a->keys.id(), hosts.b->keys.id()};
  const actors::member_line at_a(hosts.a, roster, "127.0.0.1:7600");
  CHECK(hex_of(at_a.introduction(true, noon)) == expected["salting_introduction"]);
  actors::member_line at_b(hosts.b, roster, "127.0.0.1:7700");
  auto datagram = bytes_of(expected["introduction"]);
  const auto said = at_b.open(std::as_writable_bytes(std::span(datagram)), noon);
  REQUIRE(said);
  const auto& who_it_is = std::get<actors::heard_introduction>(*said);
  CHECK(who_it_is.listens_at == "127.0.0.1:7600");
  CHECK(who_it_is.answer_wanted);
}

}  // namespace
