#include "actors/network/host/guests/seat.hpp"

#include <doctest/doctest.h>

#include "actors/network/host/guests/invitation.hpp"
#include "messages/security/octets.hpp"
#include "tests/actors/network/host/identities.hpp"

using namespace starling;

namespace {

constexpr std::int64_t noon = 1'800'000'000;

/// Two members, and a seat that the first gives away.
swarm_options three() {
  swarm_options o;
  o.name = "swallows";
  for (const unsigned i : {1U, 2U}) {
    host_options host{"member" + std::to_string(i), ""};
    host.peer = messages::to_hex(identities::who(i)->registration.id.bytes());
    o.hosts.list.push_back(host);
  }
  o.hosts.list.push_back({"guest", ""});
  o.hosts.list.back().peer = "invited by member1";
  return o;
}

messages::registration guest_of(unsigned inviter, std::int64_t until = noon) {
  const auto guest = identities::who(5);
  messages::registration_terms terms;
  terms.capabilities = actors::capabilities_of(actors::invite(
      identities::who(inviter)->keys, {"swallows", "guest", guest->registration.id}, until));
  terms.swarm = "swallows";
  return messages::make_registration(guest->keys, std::move(terms));
}

}  // namespace

TEST_CASE("a seat says who invites to it") {
  auto o = three();
  CHECK(o.hosts.list[2].is_seat());
  CHECK_FALSE(o.hosts.list[0].is_seat());
  o.hosts.list[2].peer = "invited by member1,  member2 ";
  CHECK(actors::inviters_of(o.hosts.list[2]) == std::vector<std::string>{"member1", "member2"});
  CHECK(actors::refuse_seat(o, o.hosts.list[2]).empty());
  CHECK(actors::refuse_seat(o, o.hosts.list[0]).empty());
}

TEST_CASE("who has a ticket of somebody who may invite takes it, until then") {
  const auto o = three();
  const auto& seat = o.hosts.list[2];
  const auto guest = messages::to_hex(identities::who(5)->registration.id.bytes());
  CHECK(actors::guest_for(o, seat, guest_of(1), noon - 1) == guest);
  CHECK_FALSE(actors::guest_for(o, seat, guest_of(1), noon));
  CHECK_FALSE(actors::guest_for(o, seat, guest_of(2), noon - 1));
  CHECK_FALSE(actors::guest_for(o, seat, identities::who(5)->registration, noon - 1));
}

TEST_CASE("seats that cannot be are refused") {
  const auto why = [](const auto& change) {
    auto o = three();
    change(o);
    for (const auto& host : o.hosts.list) {
      if (auto text = actors::refuse_seat(o, host); !text.empty()) return text;
    }
    return std::string();
  };
  const auto has = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  CHECK(has(why([](auto& o) { o.hosts.list[2].peer = "invited by nobody"; }),
            "'nobody' is not a host"));
  CHECK(has(why([](auto& o) { o.hosts.list[2].peer = "invited by guest"; }),
            "'guest' is not a host"));
  CHECK(has(why([](auto& o) { std::swap(o.hosts.list[1], o.hosts.list[2]); }), "behind all other"));
  CHECK(has(why([](auto& o) { o.hosts.list[2].role = host_role::observer; }), "contributor"));
}
