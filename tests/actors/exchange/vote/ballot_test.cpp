#include "actors/exchange/vote/ballot.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <queue>
#include <set>

#include "messages/types/random.hpp"

using namespace std::chrono_literals;
using namespace starling;
using actors::ballot;
using messages::candidacy;
using messages::commit;
using messages::model_hash;
using messages::node_id;
using messages::pledge;
using messages::time_point;
using messages::vote;
using messages::vote_message;

namespace {

model_hash model(std::uint64_t number) {
  model_hash h;
  h.value[31] = static_cast<std::byte>(number);
  return h;
}

struct world {
  std::size_t members;
  std::size_t liars;
  std::uint64_t seed;
  messages::duration delay_max;
  double loss = 0;
};

/// Honest members first, then liars, who say something else to each, all the time.
struct assembly {
  explicit assembly(world w) : what(w), random(w.seed) {
    for (std::uint32_t i = 0; i < w.members - w.liars; ++i) {
      honest.emplace_back(ballot::options{w.members, (w.members - 1) / 3, 1s}, node_id{i},
                          messages::round_number{w.seed}, model(i + 1));
    }
    for (std::uint32_t i = 0; i < honest.size(); ++i) {
      ballot::effects out;
      for (std::uint64_t m = 1; m <= w.members; ++m) honest[i].judge(model(m), true, now, out);
      honest[i].start(now, out);
      send(i, out);
    }
  }
  void post(std::uint32_t from, std::uint32_t to, const vote_message& m) {
    if (random.uniform() < what.loss || (drops && drops(from, m))) return;
    const auto delay =
        messages::duration(random.below(static_cast<std::uint64_t>(what.delay_max.count()) + 1));
    queue.push({now + delay, order++, from, to, m});
  }
  void send(std::uint32_t from, const ballot::effects& all) {
    for (const auto& m : all) {
      for (std::uint32_t to = 0; to < honest.size(); ++to) {
        if (to != from) post(from, to, m);
      }
    }
  }
  vote_message lie() {
    const auto& victim = honest[random.below(honest.size())];
    const messages::term_number term{
        std::max<std::uint64_t>(1, victim.term().value + random.below(3)) -
        (victim.term().value > 1 ? random.below(2) : 0)};
    const messages::round_number round{what.seed};
    const auto h = random.below(4) == 0 ? model_hash{} : model(1 + random.below(what.members));
    switch (random.below(4)) {
      case 0:
        return candidacy{round, term, h};
      case 1: {
        pledge p{round, term, h, {h == model_hash{} ? 0 : random.below(term.value + 1)}, {}};
        for (std::uint64_t i = 1; i < term.value && i < 4; ++i) {
          p.voted.emplace_back(model(1 + random.below(what.members)), messages::term_number{i});
        }
        return p;
      }
      case 2:
        return vote{round, term, h};
      default:
        return commit{round, term, h};
    }
  }
  void run(messages::duration span) {
    const auto end = now + span;
    while (now < end) {
      for (auto liar = static_cast<std::uint32_t>(honest.size());
           liar < what.members && !silent_liars; ++liar) {
        for (std::uint32_t to = 0; to < honest.size(); ++to) post(liar, to, lie());
      }
      now += 50ms;
      while (!queue.empty() && queue.top().when <= now) {
        const auto e = queue.top();
        queue.pop();
        ballot::effects out;
        honest[e.to].hear({e.from}, e.what, now, out);
        send(e.to, out);
      }
      for (std::uint32_t i = 0; i < honest.size(); ++i) {
        const auto due = honest[i].next_deadline();
        ballot::effects out;
        if (due && *due <= now) honest[i].wake(now, out);
        send(i, out);
      }
    }
  }
  [[nodiscard]] std::set<model_hash> decisions() const {
    std::set<model_hash> all;
    for (const auto& b : honest) {
      if (b.decided()) all.insert(*b.decided());
    }
    return all;
  }
  [[nodiscard]] std::size_t deciders() const {
    return static_cast<std::size_t>(std::count_if(
        honest.begin(), honest.end(), [](const ballot& b) { return b.decided().has_value(); }));
  }

  struct event {
    time_point when;
    std::uint64_t order;
    std::uint32_t from;
    std::uint32_t to;
    vote_message what;
    bool operator>(const event& o) const {
      return when != o.when ? when > o.when : order > o.order;
    }
  };
  world what;
  bool silent_liars = false;
  std::function<bool(std::uint32_t, const vote_message&)> drops;
  messages::random_source random;
  time_point now{};
  std::vector<ballot> honest;
  std::priority_queue<event, std::vector<event>, std::greater<>> queue;
  std::uint64_t order = 0;
};

}  // namespace

TEST_CASE("a quorum is 2 f + 1 of 3 f + 1, and two quorums always share an honest member") {
  for (std::size_t n = 1; n <= 100; ++n) {
    for (std::size_t f = 0; 3 * f + 1 <= n; ++f) {
      const ballot b({n, f, 1s}, {0}, {1}, model(1));
      if (n == 3 * f + 1) CHECK(b.quorum() == 2 * f + 1);
      CHECK(2 * b.quorum() > n + f);
      CHECK(b.quorum() <= n - f);  // the honest ones are enough
    }
  }
}

TEST_CASE("where nobody lies and nothing is late, all commit the first leader's model") {
  for (const std::size_t n : {std::size_t{1}, std::size_t{2}, std::size_t{4}, std::size_t{10}}) {
    assembly a({n, 0, 3, 10ms});
    a.run(900ms);
    CHECK(a.deciders() == n);
    CHECK(a.decisions() == std::set{model(a.honest[0].leader({1}).value + 1)});
  }
}

TEST_CASE("no two models are committed for a round, whatever f liars say and however late it is") {
  std::size_t decided = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    const std::size_t f = 1 + seed % 2;
    // Delays of up to three times the first wait: terms overlap.
    assembly a({3 * f + 1 + seed % 3, f, seed, 3s, seed % 5 == 0 ? 0.2 : 0.0});
    a.run(40s);
    CHECK(a.decisions().size() <= 1);
    decided += a.deciders() > 0 ? 1 : 0;
  }
  CHECK(decided > 100);  // else it would say nothing
}

TEST_CASE("all commit when messages come through in time, though f lie") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    assembly a({7, 2, seed, 100ms});
    a.run(60s);
    CHECK(a.decisions().size() == 1);
    CHECK(a.deciders() == 5);
  }
}

TEST_CASE("all that are left commit, though the first leaders are gone") {
  assembly b({4, 0, 4, 10ms});
  const auto first = b.honest[0].leader({1}).value;
  b.queue = {};
  // Whatever the first leader says is lost.
  for (int i = 0; i < 400; ++i) {
    b.run(50ms);
    decltype(b.queue) kept;
    for (; !b.queue.empty(); b.queue.pop()) {
      if (b.queue.top().from != first) kept.push(b.queue.top());
    }
    b.queue = std::move(kept);
  }
  CHECK(b.decisions().size() == 1);
  CHECK(b.deciders() >= 3);
}

TEST_CASE("what cannot be is refused") {
  ballot b({4, 1, 1s}, {0}, {1}, model(1));
  ballot::effects out;
  b.start(time_point{}, out);
  using enum ballot::reception;
  const auto leader = b.leader({1});
  const node_id other{leader.value == 3 ? 2U : 3U};
  const auto hears = [&](node_id from, const vote_message& m) {
    return b.hear(from, m, time_point{}, out);
  };
  CHECK(hears({0}, vote{{1}, {1}, model(1)}) == useless);
  CHECK(hears({1}, vote{{2}, {1}, model(1)}) == useless);
  CHECK(hears({1}, vote{{1}, {0}, model(1)}) == useless);
  CHECK(hears({1}, vote{{1}, {1000}, model(1)}) == useless);
  CHECK(hears(other, candidacy{{1}, {1}, model(1)}) == misplaced);
  CHECK(hears(leader, candidacy{{1}, {1}, model_hash{}}) == misplaced);
  CHECK(hears(leader, candidacy{{1}, {1}, model(1)}) == taken);
  CHECK(hears(leader, candidacy{{1}, {1}, model(1)}) == useless);
  CHECK(hears(leader, candidacy{{1}, {1}, model(2)}) == contradiction);
  CHECK(hears(other, vote{{1}, {1}, model(1)}) == taken);
  CHECK(hears(other, vote{{1}, {1}, model(1)}) == useless);
  CHECK(hears(other, vote{{1}, {1}, model(2)}) == contradiction);
  CHECK(hears(other, commit{{1}, {1}, model(1)}) == taken);
  CHECK(hears(other, commit{{1}, {1}, model_hash{}}) == contradiction);
}

TEST_CASE("nobody votes for a model that it has not judged, nor for one that is not fit") {
  // The leader of round 4's first term among four is 1.
  const auto asked = [](std::optional<bool> fit) {
    ballot b({4, 1, 1s}, {0}, {4}, model(1));
    ballot::effects out;
    b.start(time_point{}, out);
    b.hear({1}, candidacy{{4}, {1}, model(7)}, time_point{}, out);
    CHECK(out.empty());
    CHECK(b.wanted() == model(7));
    if (fit) b.judge(model(7), *fit, time_point{}, out);
    if (!fit) b.wake(*b.next_deadline(), out);
    CHECK_FALSE(b.wanted());
    REQUIRE(out.size() == 1);
    return std::get<vote>(out.front()).model;
  };
  CHECK(asked(true) == model(7));
  CHECK(asked(false) == model_hash{});
  CHECK(asked(std::nullopt) == model_hash{});

  ballot own({4, 1, 1s}, {0}, {4}, model(1));
  ballot::effects out;
  own.start(time_point{}, out);
  own.hear({1}, candidacy{{4}, {1}, model(1)}, time_point{}, out);
  REQUIRE(out.size() == 1);
  CHECK(std::get<vote>(out.front()).model == model(1));
}

namespace {

/// Member 0 of four in term 3 of round 4, whose leader is 3; it has voted for nothing.
struct in_term_3 {
  in_term_3() {
    b.start(time_point{}, out);
    while (b.term().value < 3) b.wake(*b.next_deadline(), out);
    out.clear();
  }
  void pledges(std::uint32_t from, pledge p) {
    p.round = {4};
    p.term = {3};
    CHECK(b.hear({from}, p, time_point{}, out) == ballot::reception::taken);
  }
  void candidate(std::uint64_t number) {
    CHECK(b.hear({3}, candidacy{{4}, {3}, model(number)}, time_point{}, out) ==
          ballot::reception::taken);
  }
  /// The only thing that it says.
  [[nodiscard]] std::optional<model_hash> voted() const {
    if (out.empty()) return std::nullopt;
    REQUIRE(out.size() == 1);
    return std::get<vote>(out.front()).model;
  }
  ballot b{{4, 1, 1s}, {0}, {4}, model(1)};
  ballot::effects out;
};

pledge prepared(std::uint64_t number, std::uint64_t term) {
  return {{}, {}, model(number), {term}, {{model(number), {term}}}};
}

}  // namespace

TEST_CASE("in a later term a quorum of pledges must say that nothing was prepared") {
  in_term_3 one;
  one.candidate(1);  // its own
  CHECK_FALSE(one.voted());
  one.pledges(1, {});
  CHECK_FALSE(one.voted());  // itself and another are no quorum
  one.pledges(2, {});
  CHECK(one.voted() == model(1));
}

TEST_CASE("what was prepared last is the only candidate, and needs no judgement") {
  in_term_3 one;
  one.candidate(7);
  one.pledges(1, prepared(7, 2));
  CHECK_FALSE(one.voted());
  one.pledges(2, {{}, {}, {}, {0}, {{model(7), {2}}}});
  CHECK(one.voted() == model(7));

  in_term_3 another;
  another.candidate(1);
  another.pledges(1, prepared(7, 2));
  another.pledges(2, {});  // with 0 and 2 nothing was prepared, but that is no quorum
  CHECK_FALSE(another.voted());
  another.pledges(3, {});  // whoever said so alone can have lied
  CHECK(another.voted() == model(1));
}

TEST_CASE(
    "a model that fewer than f + 1 voted for since, or that was prepared before another, waits") {
  in_term_3 alone;
  alone.candidate(7);
  alone.pledges(1, prepared(7, 2));
  alone.pledges(2, {{}, {}, {}, {0}, {{model(7), {1}}}});  // but not since
  CHECK_FALSE(alone.voted());

  in_term_3 older;
  older.candidate(7);
  older.pledges(1, prepared(7, 1));
  older.pledges(2, {{}, {}, model(8), {2}, {{model(7), {1}}, {model(8), {2}}}});
  CHECK_FALSE(older.voted());  // the second may have been decided
  older.pledges(3, prepared(7, 1));
  CHECK(older.voted() == model(7));  // a quorum says that it was not
}

TEST_CASE("a leader proposes what was prepared, or its own where nothing was") {
  // The leader of round 4's second term is 2.
  const auto proposed = [](const pledge& of_another) {
    ballot b({4, 1, 1s}, {2}, {4}, model(1));
    ballot::effects out;
    b.start(time_point{}, out);
    while (b.term().value < 2) b.wake(*b.next_deadline(), out);
    out.clear();
    auto said = of_another;
    said.round = {4};
    said.term = {2};
    b.hear({0}, said, time_point{}, out);
    CHECK(out.empty());  // no quorum of pledges yet
    said.prepared = {};
    said.prepared_in = {0};
    b.hear({3}, said, time_point{}, out);
    REQUIRE(out.size() == 2);  // and its vote
    return std::get<candidacy>(out.front()).model;
  };
  CHECK(proposed({}) == model(1));
  CHECK(proposed(prepared(7, 1)) == model(7));
}

TEST_CASE("a pledge that cannot be true is refused") {
  ballot b({4, 1, 1s}, {0}, {4}, model(1));
  ballot::effects out;
  b.start(time_point{}, out);
  const auto hears = [&](const pledge& p) { return b.hear({1}, p, time_point{}, out); };
  using enum ballot::reception;
  CHECK(hears({{4}, {2}, model(7), {2}, {}}) == misplaced);
  CHECK(hears({{4}, {2}, model(7), {0}, {}}) == misplaced);
  CHECK(hears({{4}, {2}, {}, {1}, {}}) == misplaced);
  CHECK(hears({{4}, {2}, {}, {0}, {{model(7), {2}}}}) == misplaced);
  CHECK(hears({{4}, {2}, {}, {0}, {{model_hash{}, {1}}}}) == misplaced);
  pledge many{{4}, {20}, {}, {0}, {}};
  for (std::uint64_t i = 1; i <= messages::pledge_votes_max + 1; ++i) {
    many.voted.emplace_back(model(i), messages::term_number{i});
  }
  CHECK(hears(many) == misplaced);
  many.voted.pop_back();
  CHECK(hears(many) == taken);
  CHECK(hears(many) == useless);
  many.voted.pop_back();
  CHECK(hears(many) == contradiction);
}

TEST_CASE("a liar that shows a quorum to one alone does not keep the others from deciding") {
  // In term 1 of four with one liar, 2's vote is lost, and 0 prepares the leader's model with that
  // of the liar, which the others do not see. From then on the liar is silent.
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    assembly a({4, 1, 4 * seed, 10ms});  // the leader of these rounds' first term is 1
    a.silent_liars = true;
    a.post(3, 0, vote{{4 * seed}, {1}, model(2)});
    a.drops = [](std::uint32_t from, const vote_message& m) {
      const auto* v = std::get_if<vote>(&m);
      return v != nullptr && from == 2 && v->term.value == 1;
    };
    a.run(30s);
    CHECK(a.decisions() == std::set{model(2)});
    CHECK(a.deciders() == 3);
    CHECK(a.honest[0].decided_in().value > 1);
  }
}

TEST_CASE("one that has restarted says nothing up to the first term that it hears of") {
  const auto heard_in = [](std::uint64_t term) {
    ballot b({4, 1, 1s}, {0}, {4}, model(1), true);
    ballot::effects out;
    b.start(time_point{}, out);
    if (term > 0) b.hear({1}, vote{{4}, {term}, model(1)}, time_point{}, out);
    while (out.empty()) b.wake(*b.next_deadline(), out);
    return std::visit([](const auto& m) { return m.term.value; }, out.front());
  };
  CHECK(heard_in(0) == 2);
  CHECK(heard_in(1) == 2);
  CHECK(heard_in(5) == 6);
}
