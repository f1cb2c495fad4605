#include <doctest/doctest.h>

#include <array>
#include <string>

#include "actors/network/membership/rumours/member_table.hpp"
#include "actors/network/membership/wire/member_line.hpp"
#include "messages/codec/decode.hpp"
#include "tests/actors/network/host/golden/golden_lines.hpp"
#include "tests/actors/network/host/identities.hpp"

// What members say to each other against bytes that other code made from
// docs/protocols/membership.md: tests/actors/network/host/golden/make_members.py.

namespace {

using namespace starling;
using identities::noon;
using messages::membership_message;

constexpr std::uint64_t incarnation = std::uint64_t{1} << 40U;
constexpr messages::time_point start{};

/// A sees B as a suspect, as it has accused it itself.
struct two_members {
  std::shared_ptr<const actors::own_identity> a = identities::who(1), b = identities::who(100);
  std::array<messages::peer_id, 2> roster = {a->keys.id(), b->keys.id()};
  actors::member_line at_a{a, roster, "127.0.0.1:7600"}, at_b{b, roster, "127.0.0.1:7700"};
  messages::member_id id_a = actors::member_of(roster[0]), id_b = actors::member_of(roster[1]);
  messages::member_record ant = record(at_a, id_a, "ant", 1, messages::presence::here, 0);
  messages::member_record bee =
      record(at_b, id_b, "bee", incarnation, messages::presence::here, 0x12345678);
  messages::accusation charge =
      actors::sealed(messages::accusation{id_b, id_a, incarnation, {}}, at_a.seal());
  actors::membership_options options;
  actors::member_table table{options, at_a.seal(), ant};

  two_members() {
    auto hello = at_b.introduction(false, noon);
    REQUIRE(at_a.open(hello, noon));
    hello = at_a.introduction(false, noon);
    REQUIRE(at_b.open(hello, noon));
    options.incarnation_jump_max = incarnation;
    REQUIRE(table.hear(bee, start).news);
    REQUIRE(table.hear(charge, start).news);
  }
  static messages::member_record record(const actors::member_line& line, messages::member_id id,
                                        std::string name, std::uint64_t life,
                                        messages::presence status, std::uint32_t roles) {
    return actors::sealed({id, std::move(name), "127.0.0.1:7700", life, status, roles, {}},
                          line.seal());
  }
  [[nodiscard]] messages::ping ping() const { return {7, table.view(), {ant, bee, charge}}; }
};

TEST_CASE("pings, requests and their answers are made to the byte as other code makes them") {
  auto expected = golden::lines("members.hex");
  const auto bytes = [](const membership_message& m) { return golden::packed(m); };
  two_members all;
  CHECK(bytes(all.ping()) == expected["ping"]);
  CHECK(bytes(messages::ping_request{1U << 31U, all.id_b, {}}) == expected["ping_request"]);
  CHECK(bytes(messages::ack{7, all.table.view(), {all.charge}}) == expected["ack"]);
  CHECK(bytes(messages::nack{300}) == expected["nack"]);
  const auto gone =
      two_members::record(all.at_b, all.id_b, "", incarnation + 1, messages::presence::left, 0);
  CHECK(bytes(messages::news{{gone}}) == expected["news"]);
  CHECK(golden::hex_of(all.at_a.sealed(all.id_b, all.ping(), noon)) == expected["salted"]);
}

TEST_CASE("what lists are compared by is made to the byte as other code makes it") {
  auto expected = golden::lines("members.hex");
  const auto bytes = [](const membership_message& m) { return golden::packed(m); };
  const two_members all;
  const auto& views = all.table.views();
  CHECK(bytes(messages::compare_lists{{views.begin(), views.end()}}) == expected["compare_lists"]);
  const messages::listed_member listed{all.id_b.prefix(), incarnation, 1, true};
  const messages::listed_member gone{all.id_a.prefix(), 1, 0, false};
  CHECK(bytes(messages::list_part{0, ~std::uint64_t{0}, {listed, gone}, {}}) ==
        expected["list_part"]);
  CHECK(bytes(messages::list_part{1, 0, {}, {all.id_b.prefix()}}) == expected["question"]);
}

TEST_CASE("a datagram that other code sealed is opened, and its rumours are believed") {
  auto made = golden::lines("members.hex");
  two_members all;
  auto datagram = golden::bytes_of(made["datagram"]);
  const auto opened = all.at_b.open(std::as_writable_bytes(std::span(datagram)), noon);
  REQUIRE(opened);
  const auto& heard = std::get<actors::heard_message>(*opened);
  CHECK(heard.from == all.id_a);
  const auto& rumours = std::get<messages::ping>(heard.what).rumours;
  REQUIRE(rumours.size() == 3);
  const auto& seal = all.at_b.seal();
  const auto& record = std::get<messages::member_record>(rumours[0]);
  CHECK(seal.verify(all.id_a, actors::statement(record), record.signature));
  const auto& charge = std::get<messages::accusation>(rumours[2]);
  CHECK(seal.verify(all.id_a, actors::statement(charge), charge.signature));
}

}  // namespace
