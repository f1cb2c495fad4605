#include "actors/network/membership/wire/member_line.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>

#include "messages/codec/encoded_size.hpp"
#include "tests/actors/network/host/identities.hpp"

namespace {

using namespace starling;
using namespace std::chrono_literals;
using actors::datagram_refusal;
using actors::heard_introduction;
using actors::heard_message;
using actors::member_line;
using identities::noon;
using identities::who;
using messages::envelope_refusal;

std::shared_ptr<const actors::own_identity> host(unsigned n) {
  return who(50 * n + 1);
}

/// Two of a roster of three, who have not met.
struct two_members {
  std::shared_ptr<const actors::own_identity> a = host(0), b = host(1), c = host(2);
  std::array<messages::peer_id, 3> roster = {a->keys.id(), b->keys.id(), c->keys.id()};
  member_line at_a{a, roster, "127.0.0.1:7600"}, at_b{b, roster, "127.0.0.1:7700"};
  messages::member_id id_a = actors::member_of(a->keys.id());
  messages::member_id id_b = actors::member_of(b->keys.id());

  void meet() {
    auto from_a = at_a.introduction(true, noon);
    REQUIRE(at_b.open(from_a, noon));
    auto from_b = at_b.introduction(false, noon);
    REQUIRE(at_a.open(from_b, noon));
  }
};

messages::membership_message question() {
  return messages::ping{7, 99, {}};
}

/// What a line refuses a datagram for.
actors::member_refusal refusal(member_line& at, std::vector<std::byte> datagram,
                               messages::wall_time now = noon) {
  const auto said = at.open(datagram, now);
  REQUIRE_FALSE(said);
  return said.error();
}

TEST_CASE("an introduction says who is there and where, and is taken once") {
  two_members m;
  CHECK_FALSE(m.at_b.knows(m.id_a));
  auto datagram = m.at_a.introduction(true, noon);
  CHECK(datagram.size() < 700);
  auto again = datagram;
  const auto first = m.at_b.open(datagram, noon);
  REQUIRE(first);
  const auto& said = std::get<heard_introduction>(*first);
  CHECK(said.who == m.id_a);
  CHECK(said.listens_at == "127.0.0.1:7600");
  CHECK(said.answer_wanted);
  CHECK(said.news);
  CHECK(m.at_b.knows(m.id_a));
  const actors::member_refusal old = datagram_refusal::old_introduction;
  CHECK(refusal(m.at_b, again, noon + 1s) == old);
  auto next = m.at_a.introduction(false, noon + 1s);
  const auto second = m.at_b.open(next, noon + 1s);
  REQUIRE(second);
  CHECK_FALSE(std::get<heard_introduction>(*second).news);
}

TEST_CASE("members who have met hear each other, and nobody twice") {
  two_members m;
  CHECK(m.at_a.sealed(m.id_b, question(), noon).empty());
  m.meet();
  auto datagram = m.at_a.sealed(m.id_b, question(), noon);
  auto copy = datagram;
  const auto said = m.at_b.open(datagram, noon);
  REQUIRE(said);
  CHECK(std::get<heard_message>(*said).from == m.id_a);
  CHECK(std::get<messages::ping>(std::get<heard_message>(*said).what).sequence == 7);
  CHECK(refusal(m.at_b, copy) == actors::member_refusal(envelope_refusal::replayed));
}

TEST_CASE("the fullest message and its envelope fit into 1,280 bytes with UDP and IPv6 around") {
  two_members m;
  m.meet();
  messages::news all;
  messages::member_record one;
  one.display_name = std::string(messages::member_name_max, 'x');
  one.address = std::string(messages::member_address_max, 'y');
  while (messages::encoded_size(messages::membership_message(all)) + 240 <
         messages::membership_bytes_max) {
    all.rumours.emplace_back(one);
  }
  const auto datagram = m.at_a.sealed(m.id_b, all, noon);
  CHECK(datagram.size() > 900);
  CHECK(datagram.size() <= 1280 - 48);
}

TEST_CASE("no bit of an introduction can be changed, and no part left out") {
  two_members m;
  const auto sound = m.at_a.introduction(false, noon);
  for (std::size_t i = 1; i < sound.size(); ++i) {
    auto bent = sound;
    bent[i] ^= std::byte{1};
    CHECK_FALSE(m.at_b.open(bent, noon));
    CHECK_FALSE(m.at_b.open(std::span(bent = sound).first(i), noon));
  }
  CHECK_FALSE(m.at_b.knows(m.id_a));
}

TEST_CASE("an introduction is good for a minute") {
  two_members m;
  const auto sound = m.at_a.introduction(false, noon);
  const actors::member_refusal old = datagram_refusal::old_introduction;
  CHECK(refusal(m.at_b, sound, noon + 61s) == old);
  CHECK(refusal(m.at_b, sound, noon - 61s) == old);
  auto copy = sound;
  CHECK(m.at_b.open(copy, noon + 60s));
}

TEST_CASE("who is not of the roster, or of another swarm, is not heard") {
  two_members m;
  const auto stranger = who(200);
  const std::array<messages::peer_id, 2> theirs = {stranger->keys.id(), m.b->keys.id()};
  const member_line outside(stranger, theirs, "");
  const actors::member_refusal turned_away = datagram_refusal::not_of_the_swarm;
  CHECK(refusal(m.at_b, outside.introduction(true, noon)) == turned_away);
  const member_line elsewhere(who(1, "starlings"), m.roster, "");
  CHECK(refusal(m.at_b, elsewhere.introduction(true, noon)) == turned_away);
}

TEST_CASE("what is no datagram of a member is refused by name") {
  two_members m;
  const actors::member_refusal unknown = datagram_refusal::unknown_datagram;
  CHECK(refusal(m.at_b, {}) == unknown);
  CHECK(refusal(m.at_b, {std::byte{0}}) == unknown);
  CHECK(refusal(m.at_b, {std::byte{3}, std::byte{1}}) == unknown);
  CHECK(refusal(m.at_b, {std::byte{1}}) ==
        actors::member_refusal(datagram_refusal::bad_introduction));
  CHECK(refusal(m.at_b, {std::byte{2}}) == actors::member_refusal(envelope_refusal::malformed));
}

TEST_CASE("only who has heard a member's search can tell it of others") {
  two_members m;
  const auto search = transports::decode_introduction(m.at_a.search(noon));
  REQUIRE(search);
  CHECK(is_signed(*search));
  CHECK(search->search->cookie == 0);
  const transports::nat_address there{{1, 2, 3}, 4};
  const auto hear = [&](std::uint64_t token, std::uint64_t cookie) {
    auto answer = transports::encode(transports::members_seen{token, cookie, {there}});
    return m.at_a.open(answer, noon);
  };
  const actors::member_refusal unasked = datagram_refusal::not_asked_for;
  const auto token = search->search->token;
  for (const auto wrong : {std::uint64_t{0}, token + 1}) {
    const auto said = hear(wrong, 5);
    REQUIRE_FALSE(said);
    CHECK(said.error() == unasked);
  }
  const auto said = hear(token, 5);
  REQUIRE(said);
  CHECK(std::get<actors::heard_members>(*said).at == std::vector{there});
  CHECK(std::get<actors::heard_members>(*said).ask_again);
  CHECK(transports::decode_introduction(m.at_a.search(noon))->search->cookie == 5);
  CHECK_FALSE(std::get<actors::heard_members>(*hear(token, 5)).ask_again);
  CHECK(refusal(m.at_b, m.at_a.search(noon)) ==
        actors::member_refusal(datagram_refusal::unknown_datagram));
  // Another one, and the same one started anew, have other tokens.
  for (const auto& other : {m.b, who(1, "swallows", noon + 1s)}) {
    const member_line line(other, m.roster, "");
    CHECK(transports::decode_introduction(line.search(noon))->search->token != token);
  }
}

TEST_CASE("one who starts anew is heard again once it has introduced itself") {
  two_members m;
  m.meet();
  auto before = m.at_a.sealed(m.id_b, question(), noon);
  REQUIRE(m.at_b.open(before, noon));
  member_line anew(m.b, m.roster, "127.0.0.1:7700");
  auto lost = m.at_a.sealed(m.id_b, question(), noon + 1s);
  CHECK(refusal(anew, lost, noon + 1s) == actors::member_refusal(envelope_refusal::unknown_peer));
  auto from_a = m.at_a.introduction(true, noon + 1s);
  REQUIRE(anew.open(from_a, noon + 1s));
  auto from_b = anew.introduction(false, noon + 1s);
  REQUIRE(m.at_a.open(from_b, noon + 1s));
  auto after = m.at_a.sealed(m.id_b, question(), noon + 1s);
  CHECK(anew.open(after, noon + 1s));
}

TEST_CASE("what was said before a member started anew is not heard once more") {
  two_members m;
  m.meet();
  auto introduced = m.at_a.introduction(true, noon + 1s);
  auto copy = introduced;
  REQUIRE(m.at_b.open(copy, noon + 1s));
  auto said = m.at_a.sealed(m.id_b, question(), noon + 1s);
  const auto again = who(51, "swallows", noon + 2s);
  REQUIRE(again->keys.id() == m.b->keys.id());
  member_line anew(again, m.roster, "127.0.0.1:7700");
  const actors::member_refusal old = datagram_refusal::old_introduction;
  CHECK(refusal(anew, introduced, noon + 3s) == old);
  auto fresh = m.at_a.introduction(true, noon + 3s);
  REQUIRE(anew.open(fresh, noon + 3s));
  CHECK(refusal(anew, said, noon + 3s) == actors::member_refusal(envelope_refusal::out_of_time));
}

TEST_CASE("a rumour counts when whoever it is from has signed it, and its key is known") {
  two_members m;
  m.meet();
  messages::member_record record;
  record.id = m.id_a;
  record.incarnation = 3;
  const auto sealed = actors::sealed(record, m.at_a.seal());
  const auto said = actors::statement(sealed);
  CHECK(m.at_a.seal().verify(m.id_a, said, sealed.signature));
  CHECK(m.at_b.seal().verify(m.id_a, said, sealed.signature));
  CHECK_FALSE(m.at_b.seal().verify(m.id_b, said, sealed.signature));
  CHECK_FALSE(m.at_b.seal().verify(actors::member_of(m.c->keys.id()), said, sealed.signature));
  record.incarnation = 4;
  CHECK_FALSE(m.at_b.seal().verify(m.id_a, actors::statement(record), sealed.signature));
}

TEST_CASE("nothing sealed here opens on the connections of the same hosts") {
  two_members m;
  m.meet();
  const auto terms = [](const actors::own_identity& other) {
    return actors::line_terms{
        messages::to_hex(other.keys.id().value), messages::role::contributor, {}};
  };
  actors::sealed_line to_b(m.a, terms(*m.b));
  actors::sealed_line to_a(m.b, terms(*m.a));
  const messages::agreement_pair of_a(identities::seed<messages::agreement_seed>(60));
  const messages::agreement_pair of_b(identities::seed<messages::agreement_seed>(61));
  REQUIRE(to_a.meet(to_b.greeting("a", of_a, noon), of_b, noon));
  const auto datagram = m.at_a.sealed(m.id_b, question(), noon);
  const auto said = to_a.open(messages::shared_bytes(std::span(datagram).subspan(1)), noon);
  REQUIRE_FALSE(said);
  CHECK(std::get<envelope_refusal>(said.error()) == envelope_refusal::wrong_swarm);
}

}  // namespace
