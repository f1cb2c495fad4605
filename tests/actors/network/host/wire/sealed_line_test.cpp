#include "actors/network/host/wire/sealed_line.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "messages/security/signed_statement.hpp"
#include "tests/actors/network/host/identities.hpp"

namespace {

using namespace starling;
using actors::own_identity;
using actors::sealed_line;
using identities::noon;
using identities::who;
using messages::dispatch;
using messages::envelope_refusal;
using messages::letter;
using messages::node_id;
using messages::tensor;

constexpr std::array values = {1.0F, -2.5F};
constexpr std::size_t frame_max = 1U << 20U;
constexpr messages::role_set learns = messages::role::contributor;

/// Made for a connection.
messages::agreement_pair pair_of(unsigned number) {
  return messages::agreement_pair(identities::seed<messages::agreement_seed>(60 + number));
}

sealed_line line(const std::shared_ptr<const own_identity>& self,
                 const std::shared_ptr<const own_identity>& other,
                 messages::role_set roles = learns, messages::attestation attest = {}) {
  return {self,
          {messages::to_hex(other->registration.id.value), roles, std::move(attest), frame_max}};
}

/// The two ends of a line between a and b, who have met.
struct pair_of_hosts {
  std::shared_ptr<const own_identity> a = who(1), b = who(100);
  sealed_line to_b = line(a, b), to_a = line(b, a);

  pair_of_hosts() { greet(0); }
  /// On the connection of this number.
  void greet(unsigned connection) {
    const auto of_a = pair_of(2 * connection);
    const auto of_b = pair_of(2 * connection + 1);
    const auto now = noon + std::chrono::seconds(connection);
    REQUIRE(to_b.meet(to_a.greeting("b", of_b, now), of_a, now));
    REQUIRE(to_a.meet(to_b.greeting("a", of_a, now), of_b, now));
  }
};

dispatch proposal() {
  return letter{node_id{2}, node_id{5},
                messages::model_update{{7}, {}, {}, {}, tensor(std::span<const float>(values))}};
}

TEST_CASE("a rejected greeting has a reason, and a notice of the clock opens no connection") {
  const auto a = who(1);
  const auto b = who(100);
  const auto reason = [&](const messages::greeting& said) {
    actors::connection_failure why;
    CHECK(!line(a, b).meet(said, pair_of(0), noon, &why));
    return std::string(actors::connection_failure::names[why.why]) + ' ' + why.text;
  };
  const std::chrono::seconds offset(90);
  CHECK(reason(line(b, a).greeting("b", pair_of(1), noon + offset)) ==
        "clock is rejected: its clock is 90 s ahead of this host's (accepted: 60 s)");
  CHECK(reason(line(b, a).clock_notice("b", pair_of(1), noon - offset)) ==
        "clock is rejected: its clock is 90 s behind this host's (accepted: 60 s)");
  CHECK(reason(line(who(7), a).greeting("b", pair_of(1), noon + offset)) ==
        "key is rejected: its key is not the one in hosts.list");
  CHECK(reason(line(b, a).clock_notice("b", pair_of(1), noon)).starts_with("key"));
}

TEST_CASE("what one host seals the other opens, of every kind, as it was") {
  pair_of_hosts p;
  auto frame = p.to_b.seal(proposal(), noon);
  REQUIRE(frame);
  const auto opened = p.to_a.open(*std::move(frame), noon);
  REQUIRE(opened);
  const auto& got = std::get<letter>(*opened);
  CHECK(got.from == node_id{2});
  CHECK(got.to == node_id{5});
  const auto& update = std::get<messages::model_update>(got.what);
  CHECK(update.round.value == 7);
  CHECK(std::ranges::equal(update.parameters.values(), values));

  frame = p.to_a.seal(messages::host_status{messages::host_phase::running, true, {9}}, noon);
  REQUIRE(frame);
  const auto back = p.to_b.open(*std::move(frame), noon);
  REQUIRE(back);
  const auto& status = std::get<messages::host_status>(*back);
  CHECK(status.phase == messages::host_phase::running);
  CHECK(status.without_you);
  CHECK(status.round.value == 9);
}

TEST_CASE("a slow link may carry a letter for half an hour, and nobody sends it again") {
  pair_of_hosts p;
  const auto sealed = p.to_b.seal(proposal(), noon);
  REQUIRE(sealed);
  const auto copy = [&] {
    auto frame = messages::shared_bytes::uninitialised(sealed->size());
    std::ranges::copy(sealed->bytes(), frame.mutate().begin());
    return frame;
  };
  const auto opened = [&](std::chrono::minutes after) {
    return static_cast<bool>(p.to_a.open(copy(), noon + after));
  };
  CHECK_FALSE(opened(std::chrono::minutes(41)));
  CHECK_FALSE(opened(std::chrono::minutes(-2)));  // sealed later than it is
  CHECK(opened(std::chrono::minutes(30)));
  CHECK_FALSE(opened(std::chrono::minutes(30)));
}

TEST_CASE("only the host that the file names is met") {
  const auto a = who(1);
  const auto b = who(100);
  const auto own = pair_of(0);
  auto to_b = line(a, b);
  const auto met = [&](sealed_line& by, const messages::greeting& said) {
    return by.meet(said, own, noon);
  };
  const auto greeting_of = [&](const std::shared_ptr<const own_identity>& whom) {
    return line(whom, a).greeting("b", pair_of(1), noon);
  };
  CHECK_FALSE(met(to_b, greeting_of(who(200))));
  CHECK_FALSE(met(to_b, {}));
  CHECK_FALSE(met(to_b, greeting_of(who(100, "wrens"))));
  auto forged = greeting_of(b);
  forged.registration.back() ^= 1U;
  CHECK_FALSE(met(to_b, forged));
  auto weak = greeting_of(b);
  weak.session = {};  // of small order: the secret would be zero for everybody
  messages::sign("starling/greeting/1", weak, b->keys);
  CHECK_FALSE(met(to_b, weak));
  CHECK(met(to_b, greeting_of(b)));
  auto of_observer = line(a, b, messages::role::observer);
  CHECK_FALSE(met(of_observer, greeting_of(b)));
}

TEST_CASE("an attestation hook is shown the registration and has the last word") {
  const auto a = who(1);
  const auto b = who(100);
  bool vetoed = true;
  std::size_t asked = 0;
  auto to_b = line(a, b, learns, [&](const messages::registration& r) {
    CHECK(r == b->registration);
    ++asked;
    return vetoed ? std::optional<std::string>("no measured boot") : std::nullopt;
  });
  const auto own = pair_of(0);
  const auto said = line(b, a).greeting("b", pair_of(1), noon);
  CHECK_FALSE(to_b.meet(said, own, noon));
  CHECK(asked == 1);
  CHECK_FALSE(to_b.seal(proposal(), noon));
  vetoed = false;
  CHECK(to_b.meet(said, own, noon));
}

TEST_CASE("nothing of one connection is opened on the next, by a host that has forgotten it too") {
  pair_of_hosts p;
  const auto captured = *p.to_b.seal(proposal(), noon);
  p.greet(1);
  CHECK(std::get<envelope_refusal>(p.to_a.open(captured, noon).error()) ==
        envelope_refusal::no_session);
  auto reborn = line(p.b, p.a);
  const auto of_a = pair_of(4);
  const auto of_b = pair_of(5);
  const auto later = noon + std::chrono::seconds(2);
  REQUIRE(reborn.meet(p.to_b.greeting("a", of_a, later), of_b, later));
  REQUIRE(p.to_b.meet(reborn.greeting("b", of_b, later), of_a, later));
  CHECK(std::get<envelope_refusal>(reborn.open(captured, noon).error()) ==
        envelope_refusal::no_session);
  CHECK(reborn.open(*p.to_b.seal(proposal(), noon), noon));
}

TEST_CASE("a greeting that was captured, changed or kept for later ends no connection") {
  pair_of_hosts p;
  const auto of_a = pair_of(6);
  const auto captured = p.to_b.greeting("a", of_a, noon);  // as old as the one that was taken
  const auto next = noon + std::chrono::seconds(1);
  const auto said = p.to_b.greeting("a", of_a, next);
  const auto refused = [&](const messages::greeting& g, messages::wall_time now) {
    CHECK_FALSE(p.to_a.meet(g, pair_of(7), now));
    CHECK(p.to_a.open(*p.to_b.seal(proposal(), noon), noon));
  };
  refused(captured, noon);
  refused(said, next + std::chrono::seconds(61));
  refused(said, next - std::chrono::seconds(61));
  auto changed = said;
  changed.session.value[0] ^= std::byte{1};
  refused(changed, next);
  changed = said;
  changed.time += 1;
  refused(changed, next);
  refused(line(p.a, who(200)).greeting("a", of_a, next), next);  // handed on by another host
  CHECK(p.to_a.meet(said, pair_of(7), next));
  CHECK_FALSE(p.to_a.meet(said, pair_of(7), next));
}

TEST_CASE("nothing is opened twice, after a change, or from whom nobody has met") {
  pair_of_hosts p;
  const auto frame = p.to_b.seal(proposal(), noon);
  REQUIRE(frame);
  auto changed = *frame;
  changed.mutate()[changed.size() / 2] ^= std::byte{1};
  CHECK_FALSE(p.to_a.open(std::move(changed), noon));
  REQUIRE(p.to_a.open(*frame, noon));
  const auto again = p.to_a.open(*frame, noon);
  REQUIRE_FALSE(again);
  CHECK(std::get<envelope_refusal>(again.error()) == envelope_refusal::replayed);

  auto deaf = line(p.b, p.a);
  CHECK_FALSE(deaf.open(*frame, noon));
  CHECK_FALSE(p.to_a.open({}, noon));
}

TEST_CASE("what is longer than a frame may be is not sealed") {
  const auto a = who(1);
  const auto b = who(100);
  sealed_line to_b(a, {messages::to_hex(b->registration.id.value), learns, {}, 2000});
  REQUIRE(to_b.meet(line(b, a).greeting("b", pair_of(1), noon), pair_of(0), noon));
  const letter large{node_id{0}, node_id{1}, messages::model_update{{1}, {}, {}, {}, tensor(1000)}};
  CHECK_FALSE(to_b.seal(large, noon));
}

}  // namespace

TEST_CASE("a host whose clock was set back is met again, but no greeting twice") {
  pair_of_hosts p;
  const auto meets = [&](std::chrono::seconds ahead, bool is_connected) {
    const auto said = p.to_b.greeting("a", pair_of(6), noon + ahead);
    return p.to_a.meet(said, pair_of(7), noon, nullptr, is_connected);
  };
  using std::chrono::seconds;
  REQUIRE(meets(seconds(50), true));
  CHECK_FALSE(meets(seconds(-20), true));
  CHECK(meets(seconds(-20), false));
  for (const int replayed : {-20, 0, 50}) CHECK_FALSE(meets(seconds(replayed), false));
  for (int ahead = -19; ahead < 50; ++ahead) CHECK(meets(seconds(ahead), false) == (ahead != 0));
  CHECK_FALSE(meets(seconds(-20), false));  // too early to be remembered
}
