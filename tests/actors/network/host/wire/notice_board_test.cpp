#include "actors/network/host/wire/notice_board.hpp"

#include <doctest/doctest.h>

#include <array>
#include <utility>

#include "messages/security/octets.hpp"
#include "tests/actors/network/host/identities.hpp"

using namespace starling;
using actors::notice_board;
using actors::notice_refusal;

namespace {

/// Three hosts, of which the second has nothing to say.
struct three {
  std::array<std::shared_ptr<const actors::own_identity>, 3> who = {
      identities::who(1), identities::who(2), identities::who(3)};
  notice_board board = fresh();

  [[nodiscard]] notice_board fresh() const {
    actors::notice_terms terms{"swallows", {}, {true, false, true}};
    for (const auto& one : who) terms.peers.push_back(messages::to_hex(one->registration.id.value));
    return notice_board(std::move(terms));
  }
  [[nodiscard]] messages::notice says(std::size_t host, std::uint8_t word,
                                      std::int64_t time = 1) const {
    return notice_board::sign("swallows", host, {word}, who[host]->keys, time);
  }
};

messages::notices of(messages::notice one) {
  messages::notices out;
  out.all.push_back(std::move(one));
  return out;
}

}  // namespace

TEST_CASE("all is known once each host has spoken, in the order of the hosts") {
  three t;
  CHECK(t.board.missing() == std::vector<std::size_t>{0, 2});
  CHECK(t.board.hear(of(t.says(2, 7))).changed);
  CHECK(t.board.hear(of(t.says(0, 5))).changed);
  CHECK(t.board.missing().empty());
  CHECK(t.board.all().all[0].content == std::vector<std::uint8_t>{5});
  CHECK(t.board.all().all[1].content == std::vector<std::uint8_t>{7});
}

TEST_CASE("the last word of a host counts, whoever passes it on; what is known is not news") {
  three t;
  CHECK(t.board.hear(of(t.says(0, 5, 2))).changed);
  CHECK_FALSE(t.board.hear(of(t.says(0, 5, 2))).changed);
  CHECK_FALSE(t.board.hear(of(t.says(0, 4, 1))).changed);
  CHECK(t.board.hear(of(t.says(0, 6, 3))).changed);
  CHECK(t.board.all().all[0].content == std::vector<std::uint8_t>{6});
}

TEST_CASE("who comes late goes by what the others have settled on, of itself, too") {
  three t;
  t.board.hear(of(t.says(0, 9, 5)));
  messages::notices settled{true, {t.says(0, 5, 1)}};
  CHECK_FALSE(t.board.hear(settled).changed);  // not whole
  settled.all.push_back(t.says(2, 7, 1));
  CHECK(t.board.hear(settled).changed);
  CHECK(t.board.missing().empty());
  CHECK(t.board.all().all[0].content == std::vector<std::uint8_t>{5});
  CHECK_FALSE(t.board.hear(of(t.says(0, 6, 9))).changed);
}

TEST_CASE("what a host has not said itself is refused") {
  three t;
  const auto why = [&](messages::notice one) {
    const auto heard = t.board.hear(of(std::move(one)));
    CHECK_FALSE(heard.changed);
    return heard.refused.at(0);
  };
  auto forged = t.says(0, 5);
  forged.content = {6};
  CHECK(why(forged) == notice_refusal::wrong_signature);
  auto of_another = t.says(2, 5);
  of_another.host = 0;
  CHECK(why(of_another) == notice_refusal::wrong_key);
  CHECK(why(t.says(1, 5)) == notice_refusal::unknown_host);
  auto nobody = t.says(0, 5);
  nobody.host = 3;
  CHECK(why(nobody) == notice_refusal::unknown_host);
  CHECK(why(notice_board::sign("swifts", 0, {5}, t.who[0]->keys, 1)) ==
        notice_refusal::wrong_signature);
  std::vector<std::uint8_t> long_one(messages::notice_max + 1);
  CHECK(why(notice_board::sign("swallows", 0, long_one, t.who[0]->keys, 1)) ==
        notice_refusal::too_long);
}
