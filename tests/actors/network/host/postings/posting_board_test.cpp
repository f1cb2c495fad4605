#include "actors/network/host/postings/posting_board.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <deque>
#include <memory>

#include "actors/core/external/topics_driver.hpp"
#include "messages/types/random.hpp"
#include "tests/actors/network/host/identities.hpp"

using namespace starling;
using actors::posting_board;
using actors::posting_refusal;

namespace {

constexpr messages::wall_time now{std::chrono::seconds(1'800'000'000)};

struct people {
  explicit people(std::size_t count) {
    terms.swarm = "swallows";
    for (std::size_t i = 0; i < count; ++i) {
      who.push_back(identities::who(static_cast<std::uint8_t>(i + 1)));
      terms.peers.push_back(messages::to_hex(who.back()->registration.id.value));
    }
  }
  std::vector<std::shared_ptr<const actors::own_identity>> who;
  actors::posting_terms terms;
};

struct greeting_of_mine {
  std::string text;
  std::uint32_t number = 0;
  static constexpr auto name = "greeting_of_mine";
  static constexpr auto fields(auto& self) { return std::tie(self.text, self.number); }
};

}  // namespace

TEST_CASE("a posting reaches every host of a sparse mesh of twenty once, over others") {
  const people all(20);
  std::vector<posting_board> boards(20, posting_board(all.terms));
  std::vector<std::vector<std::size_t>> neighbours(20);
  const auto join = [&](std::size_t a, std::size_t b) {
    neighbours[a].push_back(b);
    neighbours[b].push_back(a);
  };
  for (std::size_t i = 0; i < 20; ++i) join(i, (i + 1) % 20);
  join(3, 11);
  join(7, 16);
  struct sent {
    std::size_t from, to;
    messages::posting what;
  };
  std::deque<sent> under_way;
  std::vector<std::size_t> heard(20);
  std::size_t refused = 0;
  const auto first = boards[5].publish(5, "weather", {1, 2, 3}, all.who[5]->keys, now);
  for (const auto to : neighbours[5]) under_way.push_back({5, to, first});
  messages::random_source random(7);
  while (!under_way.empty()) {
    std::swap(under_way.front(), under_way[random.below(under_way.size())]);
    auto [from, to, what] = under_way.front();
    under_way.pop_front();
    if (const auto why = boards[to].hear(what)) {
      CHECK(*why == posting_refusal::repeated);
      ++refused;
      continue;
    }
    ++heard[to];
    CHECK(what.content == std::vector<std::uint8_t>{1, 2, 3});
    if (what.hops == 0) continue;
    --what.hops;
    for (const auto next : neighbours[to]) {
      if (next != from) under_way.push_back({to, next, what});
    }
  }
  std::vector<std::size_t> once(20, 1);
  once[5] = 0;
  CHECK(heard == once);
  CHECK(refused < 2 * 22);
}

TEST_CASE("what another host has not signed, or has said before, is refused by name") {
  const people all(3);
  posting_board a(all.terms);
  posting_board b(all.terms);
  const auto good = a.publish(0, "t", {1}, all.who[0]->keys, now);
  const auto refusal = [&](auto change) {
    auto other = good;
    change(other);
    return posting_board(all.terms).hear(other);
  };
  CHECK_FALSE(refusal([](auto& p) { p.hops = 3; }));
  CHECK(refusal([](auto& p) { p.hops = 17; }) == posting_refusal::too_long);
  CHECK(refusal([](auto& p) { p.host = 3; }) == posting_refusal::unknown_host);
  CHECK(refusal([](auto& p) { p.host = 1; }) == posting_refusal::wrong_key);
  CHECK(refusal([](auto& p) { p.topic = "u"; }) == posting_refusal::wrong_signature);
  CHECK(refusal([](auto& p) { ++p.number; }) == posting_refusal::wrong_signature);
  CHECK(refusal([](auto& p) { p.topic.assign(65, 'x'); }) == posting_refusal::too_long);
  CHECK_FALSE(b.hear(good));
  CHECK(b.hear(good) == posting_refusal::repeated);
  CHECK(a.hear(good) == posting_refusal::repeated);
  const auto next = a.publish(0, "t", {1}, all.who[0]->keys, now);
  CHECK(next.number == good.number + 1);
  CHECK_FALSE(b.hear(next));
}

TEST_CASE("numbers that are long past are refused though nobody remembers them") {
  const people all(2);
  posting_board a(all.terms);
  posting_board b(all.terms);
  const auto first = a.publish(0, "t", {}, all.who[0]->keys, now);
  CHECK_FALSE(b.hear(first));
  for (std::size_t i = 0; i < posting_board::remembered_max; ++i) {
    CHECK_FALSE(b.hear(a.publish(0, "t", {}, all.who[0]->keys, now)));
  }
  CHECK(b.hear(first) == posting_refusal::repeated);
}

TEST_CASE("topics: subscribers hear what their program publishes, in types of their own") {
  topics all;
  std::vector<std::string> heard;
  all.subscribe<greeting_of_mine>("hello", [&](std::string_view host, const greeting_of_mine& g) {
    heard.push_back(std::string(host) + g.text + std::to_string(g.number));
    if (g.number == 1) all.publish("hello", greeting_of_mine{"again", 2});
  });
  all.attach("ant:", [](const std::string&, const std::vector<std::uint8_t>&) {});
  CHECK(all.publish("hello", greeting_of_mine{"you", 1}).empty());
  CHECK(all.publish("other", greeting_of_mine{"you", 1}).empty());
  CHECK(all.publish("hello", std::as_bytes(std::span("nonsense", 8))).empty());
  CHECK(heard == std::vector<std::string>{"ant:you1", "ant:again2"});
  CHECK_FALSE(all.publish(std::string(65, 'x'), greeting_of_mine{}).empty());
}
