#include "actors/exchange/vote/council.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <queue>
#include <set>

#include "messages/types/random.hpp"

using namespace std::chrono_literals;
using namespace starling;
using actors::council;
using actors::council_effects;
using messages::candidacy;
using messages::commit;
using messages::model_hash;
using messages::model_request;
using messages::model_snapshot;
using messages::node_id;
using messages::refusal;
using messages::round_number;
using messages::tensor;
using messages::time_point;
using messages::vote;

namespace {

tensor number(float value) {
  return tensor(std::span<const float>(&value, 1));
}
model_hash hash(float value) {
  return actors::hash_of(number(value));
}

struct world {
  std::size_t members = 4;
  std::size_t byzantine = 1;
  std::uint64_t seed = 1;
  messages::duration delay_max = 20ms;
  double loss = 0;
  std::size_t guests = 0;  ///< They have the numbers behind the members'.
};

/// Honest councils that vote round after round. Each moves what `moves` says; whoever is not at a
/// table hears and says nothing, and `lie` may add whatever it likes.
struct assembly {
  explicit assembly(world w) : what(w), random(w.seed) {
    for (std::uint32_t i = 0; i < w.members + w.guests; ++i) {
      all.emplace_back(ballots(), node_id{i}, false);
      deaf.push_back(false);
    }
    decided.resize(all.size());
  }
  [[nodiscard]] actors::ballot::options ballots() const {
    return {what.members, what.byzantine, 100ms};
  }
  void open(std::uint32_t i, std::uint64_t round) {
    council_effects out;
    all[i].open({{round}, number(moves(i, round)), 1.0}, now, out);
    settle(i, out);
  }
  void settle(std::uint32_t i, council_effects& out) {
    for (auto& one : out.said) {
      for (std::uint32_t to = 0; to < all.size(); ++to) {
        if (to != i && (!one.to || one.to->value == to)) post(i, to, one.what);
      }
    }
    for (const auto& r : out.refused) refused.emplace(r.peer.value, r.why);
    if (auto d = all[i].take()) decided[i].push_back(*d);
  }
  void post(std::uint32_t from, std::uint32_t to, const messages::content& m) {
    if (deaf[from] || deaf[to] || random.uniform() < what.loss) return;
    const auto delay =
        messages::duration(random.below(static_cast<std::uint64_t>(what.delay_max.count()) + 1));
    queue.push({now + delay, order++, from, to, m});
  }
  void run(messages::duration span) {
    const auto end = now + span;
    while (now < end) {
      now += 5ms;
      if (lie) lie();
      while (!queue.empty() && queue.top().when <= now) {
        const auto e = queue.top();
        queue.pop();
        if (lies(e.to)) continue;
        council_effects out;
        all[e.to].hear({e.from}, e.what, now, out);
        settle(e.to, out);
      }
      for (std::uint32_t i = 0; i < all.size(); ++i) {
        if (lies(i)) continue;
        const auto due = all[i].next_deadline();
        if (!due || *due > now) continue;
        council_effects out;
        all[i].wake(now, out);
        settle(i, out);
      }
    }
  }
  [[nodiscard]] std::uint32_t honest() const {
    return static_cast<std::uint32_t>(what.members - liars);
  }
  [[nodiscard]] bool lies(std::uint32_t i) const { return i >= honest() && i < what.members; }
  /// What each honest member decided last is of this round, and the same.
  [[nodiscard]] bool agree_on(std::uint64_t round) const {
    std::set<model_hash> models;
    for (std::uint32_t i = 0; i < honest(); ++i) {
      if (decided[i].empty() || decided[i].back().round.value != round) return false;
      CHECK(actors::hash_of(decided[i].back().model) == decided[i].back().what.model);
      models.insert(decided[i].back().what.model);
    }
    return models.size() == 1;
  }

  struct event {
    time_point when;
    std::uint64_t order;
    std::uint32_t from;
    std::uint32_t to;
    messages::content what;
    bool operator>(const event& o) const {
      return when != o.when ? when > o.when : order > o.order;
    }
  };
  world what;
  messages::random_source random;
  time_point now{};
  std::vector<council> all;
  std::vector<bool> deaf;
  std::vector<std::vector<council::decision>> decided;
  std::set<std::pair<std::uint32_t, refusal>> refused;
  std::size_t liars = 0;  ///< Those with the highest numbers.
  std::function<float(std::uint32_t, std::uint64_t)> moves = [](auto, auto round) {
    return static_cast<float>(round);
  };
  std::function<void()> lie;
  std::priority_queue<event, std::vector<event>, std::greater<>> queue;
  std::uint64_t order = 0;
};

}  // namespace

TEST_CASE("four that have combined the same decide at once, and fetch nothing") {
  assembly a({});
  for (std::uint64_t round = 1; round <= 5; ++round) {
    for (std::uint32_t i = 0; i < 4; ++i) a.open(i, round);
    a.run(90ms);  // less than one wait
    REQUIRE(a.agree_on(round));
    for (const auto& d : a.decided) {
      CHECK(d.back().own);
      CHECK(d.back().what.term.value == 1);
      CHECK(d.size() == round);
    }
  }
  CHECK(a.refused.empty());
}

TEST_CASE("those that have combined a little else fetch the leader's, and go on with it") {
  assembly a({});
  a.moves = [](std::uint32_t i, std::uint64_t round) {
    return static_cast<float>(round) + 0.1F * static_cast<float>(i);
  };
  for (std::uint64_t round = 1; round <= 5; ++round) {
    for (std::uint32_t i = 0; i < 4; ++i) a.open(i, round);
    a.run(95ms);
    REQUIRE(a.agree_on(round));
    const auto leader = (round + 1) % 4;
    CHECK(a.decided[0].back().what.model ==
          hash(a.moves(static_cast<std::uint32_t>(leader), round)));
    for (std::uint32_t i = 0; i < 4; ++i) CHECK(a.decided[i].back().own == (i == leader));
  }
}

TEST_CASE("a leader that moves what is far from everyone's is refused, and the next one leads") {
  assembly a({});
  a.moves = [](std::uint32_t i, std::uint64_t) { return i == 2 ? 50.0F : 1.0F; };
  for (std::uint32_t i = 0; i < 4; ++i) a.open(i, 1);  // the leader of round 1 is 2
  a.run(2s);
  REQUIRE(a.agree_on(1));
  CHECK(a.decided[0].back().what.model == hash(1));
  CHECK(a.decided[0].back().what.term.value == 2);
  CHECK(a.refused == std::set{std::pair(2U, refusal::not_credible)});
}

TEST_CASE(
    "without a leader the next one leads; without a quorum nothing is decided until it is back") {
  assembly a({});
  a.deaf[2] = true;
  for (std::uint32_t i = 0; i < 4; ++i) a.open(i, 1);
  a.run(1s);
  for (const std::uint32_t i : {0U, 1U, 3U}) {
    REQUIRE(a.decided[i].size() == 1);
    CHECK(a.decided[i].back().what.term.value > 1);
  }
  CHECK(a.decided[2].empty());
  a.deaf[2] = false;
  a.run(2s);  // it is told
  CHECK(a.agree_on(1));

  a.deaf[0] = a.deaf[1] = true;
  for (std::uint32_t i = 0; i < 4; ++i) a.open(i, 2);
  a.run(10s);
  for (const auto& d : a.decided) CHECK(d.size() == 1);
  a.deaf[0] = a.deaf[1] = false;
  a.run(10s);
  CHECK(a.agree_on(2));
}

TEST_CASE("one that has missed rounds finds out what was decided, from more than liars") {
  assembly a({});
  a.deaf[3] = true;
  for (std::uint64_t round = 1; round <= 6; ++round) {
    for (std::uint32_t i = 0; i < 3; ++i) a.open(i, round);
    a.run(1s);
  }
  REQUIRE(a.decided[0].back().round.value == 6);
  a.deaf[3] = false;
  for (std::uint32_t i = 0; i < 3; ++i) a.post(i, 3, messages::heartbeat{{7}});
  a.run(50ms);
  CHECK(a.all[3].reached().value == 7);
  council_effects out;
  a.all[3].seek({6}, a.now, out);
  a.settle(3, out);
  a.run(300ms);
  CHECK(a.agree_on(6));
  CHECK_FALSE(a.all[3].next_deadline());

  // What one says was decided is no decision, nor is it believed how far it is.
  assembly b({});
  b.liars = 1;
  b.lie = [&] {
    for (std::uint32_t to = 0; to < 3; ++to) {
      b.post(3, to, messages::heartbeat{{99}});
      b.post(3, to, commit{{1}, {0}, hash(66)});
      b.post(3, to, model_snapshot{{1}, number(66)});
    }
  };
  for (std::uint32_t i = 0; i < 3; ++i) b.all[i].seek({1}, b.now, out);
  b.run(1s);
  for (const auto& d : b.decided) CHECK(d.empty());
  CHECK(b.all[0].reached().value <= 1);
}

TEST_CASE("a wrong model is refused, and another is asked") {
  council one({4, 1, 100ms}, {0}, false);
  council_effects out;
  one.open({{1}, number(1), 1.0}, {}, out);
  out = {};
  one.hear({2}, candidacy{{1}, {1}, hash(1.5F)}, {}, out);
  REQUIRE(out.said.size() == 1);
  CHECK(out.said[0].to == node_id{2});
  CHECK(std::get<model_request>(out.said[0].what).model == hash(1.5F));
  out = {};
  one.hear({1}, model_snapshot{{1}, number(66)}, {}, out);  // nobody asked it
  CHECK(out.refused.empty());
  one.hear({2}, model_snapshot{{1}, number(66)}, {}, out);
  REQUIRE(out.refused.size() == 1);
  CHECK(out.refused[0].why == refusal::wrong_model);
  REQUIRE(out.said.size() == 1);
  CHECK(out.said[0].to == node_id{1});
  out = {};
  one.hear({1}, model_snapshot{{1}, number(1.5F)}, {}, out);
  REQUIRE(out.said.size() == 1);
  CHECK(std::get<vote>(out.said[0].what).model == hash(1.5F));
}

TEST_CASE("who says two things in one term is shown to have") {
  council one({4, 1, 100ms}, {0}, false);
  council_effects out;
  one.open({{1}, number(1), 1.0}, {}, out);
  one.hear({1}, vote{{1}, {1}, hash(1)}, {}, out);
  one.hear({1}, vote{{1}, {1}, hash(1)}, {}, out);  // came twice
  CHECK(out.refused.empty());
  one.hear({1}, vote{{1}, {1}, hash(2)}, {}, out);
  REQUIRE(out.refused.size() == 1);
  CHECK(out.refused[0].peer == node_id{1});
  CHECK(out.refused[0].why == refusal::double_vote);
  one.hear({3}, candidacy{{1}, {1}, hash(2)}, {}, out);
  REQUIRE(out.refused.size() == 2);
  CHECK(out.refused[1].why == refusal::unknown_sender);  // it does not lead
  one.hear({3}, commit{{5}, {0}, hash(2)}, {}, out);
  one.hear({3}, commit{{5}, {0}, hash(3)}, {}, out);
  REQUIRE(out.refused.size() == 3);
  CHECK(out.refused[2].why == refusal::double_vote);
}

TEST_CASE("a model is shown to whoever asks, no more than twice in a wait") {
  council one({4, 1, 100ms}, {0}, false);
  council_effects out;
  one.open({{1}, number(1), 1.0}, {}, out);
  const auto shown = [&](std::uint32_t to, float model, std::uint64_t round, time_point at) {
    out = {};
    one.hear({to}, model_request{{round}, hash(model)}, at, out);
    return out.said.size();
  };
  CHECK(shown(1, 1, 1, {}) == 1);
  CHECK(shown(1, 1, 1, {}) == 0);
  CHECK(shown(2, 1, 1, {}) == 1);
  CHECK(shown(1, 1, 1, time_point{} + 50ms) == 1);
  CHECK(shown(1, 2, 1, time_point{} + 200ms) == 0);  // it has none
  CHECK(shown(1, 1, 9, time_point{} + 200ms) == 0);
}

TEST_CASE(
    "whatever f say, whatever is lost and late, all decide one model, which is an honest one's") {
  std::size_t late = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    const std::size_t f = 1 + seed % 2;
    assembly a({3 * f + 1 + seed % 3, f, seed, 60ms, seed % 2 == 0 ? 0.05 : 0.0});
    a.liars = f;
    a.moves = [&](std::uint32_t i, std::uint64_t round) {
      return static_cast<float>(round) + (seed % 3 == 0 ? 0.1F * static_cast<float>(i) : 0.0F);
    };
    a.lie = [&] {
      for (auto liar = a.honest(); liar < a.what.members; ++liar) {
        for (std::uint32_t to = 0; to < a.honest(); ++to) {
          const round_number round{1 + a.random.below(3)};
          const messages::term_number term{a.random.below(4)};
          const auto model =
              a.random.below(3) == 0 ? hash(66) : hash(static_cast<float>(round.value));
          switch (a.random.below(7)) {
            case 0:
              a.post(liar, to, candidacy{round, term, model});
              break;
            case 1:
              a.post(liar, to, vote{round, term, model});
              break;
            case 2:
              a.post(liar, to, commit{round, term, model});
              break;
            case 3:
              a.post(liar, to, model_snapshot{round, number(66)});
              break;
            case 4:
              a.post(liar, to, model_request{round, a.random.below(2) == 0 ? model_hash{} : model});
              break;
            case 5:
              a.post(liar, to, messages::pledge{round, term, model, {1}, {{model, {1}}}});
              break;
            default:
              a.post(liar, to, messages::heartbeat{{1000}});
          }
        }
      }
    };
    for (std::uint64_t round = 1; round <= 3; ++round) {
      for (std::uint32_t i = 0; i < a.honest(); ++i) a.open(i, round);
      for (int i = 0; i < 600 && !a.agree_on(round); ++i) a.run(100ms);
      REQUIRE(a.agree_on(round));
      const float value = a.decided[0].back().model.values()[0];
      CHECK(value >= static_cast<float>(round));
      CHECK(value < static_cast<float>(round) + 1);
      late += a.decided[0].back().what.term.value > 1 ? 1 : 0;
    }
  }
  CHECK(late > 10);  // else nothing was hard
}

TEST_CASE("who voted and then went is missed once the others are two terms further") {
  assembly a({});
  for (std::uint32_t i = 0; i < 4; ++i) a.open(i, 1);
  a.run(15ms);
  a.deaf[1] = a.deaf[2] = true;  // what they have said still arrives
  a.run(20ms);
  CHECK(a.all[0].silent({1}).empty());
  a.run(3s);
  CHECK(a.decided[0].empty());
  CHECK((a.all[0].silent({1}) == std::vector<node_id>{{1}, {2}}));
  CHECK((a.all[3].silent({1}) == std::vector<node_id>{{1}, {2}}));
}

TEST_CASE("a guest says nothing in the ballot, and goes on with what was decided") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    assembly a({.seed = seed, .loss = 0.1, .guests = 2});
    a.moves = [](std::uint32_t i, auto round) {
      return static_cast<float>(round) + (i < 4 ? 0 : 0.5F);  // it has heard other proposals
    };
    a.deaf[5] = true;  // it comes in the third round
    for (std::uint64_t round = 1; round <= 4; ++round) {
      a.deaf[5] = round < 3;
      for (std::uint32_t i = 0; i < 6; ++i) {
        if (!a.deaf[i]) a.open(i, round);
      }
      const auto there = [&](std::size_t i) {
        return a.deaf[i] || (!a.decided[i].empty() && a.decided[i].back().round.value == round);
      };
      for (int i = 0; i < 100 && !(a.agree_on(round) && there(4) && there(5)); ++i) a.run(100ms);
      REQUIRE(a.agree_on(round));
      REQUIRE((there(4) && there(5)));
      CHECK(a.decided[4].back().what.model == hash(static_cast<float>(round)));
      CHECK_FALSE(a.decided[4].back().own);
    }
    CHECK(a.refused.empty());
  }
}

TEST_CASE("a guest's votes are refused, its questions are answered") {
  council one({4, 1, 100ms}, {0}, false);
  council_effects out;
  one.restore({3}, number(3));
  one.hear({4}, vote{{4}, {1}, hash(4)}, {}, out);
  REQUIRE(out.refused.size() == 1);
  CHECK(out.refused[0].why == refusal::unknown_sender);
  CHECK(one.reached().value == 0);
  one.hear({4}, model_request{{3}, {}}, {}, out);
  REQUIRE(out.said.size() == 1);
  CHECK(out.said[0].to == node_id{4});
}
