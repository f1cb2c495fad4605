#include "actors/core/jury/jury.hpp"

#include <doctest/doctest.h>

#include "actors/core/reports/run_result.hpp"
#include "tests/actors/small_swarm.hpp"

namespace {

using namespace small_swarm;
using actors::jury;

std::vector<messages::contribution> heard(std::initializer_list<float> values) {
  std::vector<messages::contribution> all;
  for (const float v : values) {
    all.push_back({{static_cast<std::uint32_t>(all.size())}, number(v), {1}, 1, 0});
  }
  return all;
}

std::shared_ptr<actors::plan> believing(aggregation_options o) {
  auto p = plan_of(topology::mesh{}, 10, 10);
  p->live.rules = std::make_shared<actors::rule_schedule>(*actors::in_force(o));
  p->options.aggregation = std::move(o);
  return p;
}

TEST_CASE("a jury applies the rule that is in force in the round") {
  aggregation_options o;
  o.rule = rule::median{0};
  const auto p = believing(o);
  jury j(node_id{0}, p);
  const auto all = heard({0, 1, 8});
  CHECK(number(j.decide(all, {1}, {}).combined->parameters) == 1);
  auto next = *actors::in_force({});
  next.from = round_number{2};
  p->live.rules->change(next);
  CHECK(number(j.decide(all, {1}, {}).combined->parameters) == 1);
  CHECK(number(j.decide(all, {2}, {}).combined->parameters) == 3);
}

TEST_CASE("a node without an update of its own takes the median in place of monna") {
  const auto decide = [](aggregation_options o) {
    return jury(node_id{9}, believing(std::move(o))).decide(heard({0, 1, 900}), {1}, number(0));
  };
  aggregation_options o;
  o.rule = rule::monna{1};
  CHECK(number(decide(o).combined.value().parameters) == 1);
  o.trusted = node_id{7};
  CHECK(decide(o).failure ==
        "nobody_trusted: monna has no usable update of node 7 to compare with; see "
        "aggregation.trusted");
  o = {};
  o.rule = rule::fltrust{};  // it assumes no honest majority
  CHECK_FALSE(decide(o).combined);
}

TEST_CASE("the reference of fltrust is not reported as kept out") {
  aggregation_options o;
  o.rule = rule::fltrust{};
  const auto counted =
      jury(node_id{0}, believing(o)).decide(heard({1, 1, -1}), {1}, number(0)).counted;
  REQUIRE(counted.size() == 2);
  CHECK((counted[0].peer == node_id{1} && counted[0].share == 1));
  CHECK((counted[1].peer == node_id{2} && counted[1].share == 0));
}

TEST_CASE("the rule and the detector of a jury leave their parts to the plan's workers") {
  struct counting final : aggregation::kernels::workers {
    void each(std::size_t count, const std::function<void(std::size_t)>& part) const override {
      ++calls;
      for (std::size_t i = 0; i < count; ++i) part(i);
    }
    mutable std::size_t calls = 0;
  };
  const auto calls = [](aggregation_options o) {
    const auto workers = std::make_shared<counting>();
    const auto p = believing(std::move(o));
    p->workers = workers;
    p->books = actors::empty_books(*p);
    jury(node_id{0}, p).decide(heard({0, 1, 8, 2}), {1}, {});
    return workers->calls;
  };
  const auto alone = calls({});
  CHECK(alone > 0);
  aggregation_options o;
  o.detect = detector::distance;
  CHECK(calls(o) > alone);
}

TEST_CASE("a jury says who was outvoted, with what was measured and what would have passed") {
  aggregation_options o;
  o.rule = rule::krum{1};
  jury j(node_id{0}, believing(o));
  const auto decided = j.decide(heard({0, 1, 2, 1, 50}), {1}, {});
  REQUIRE(decided.combined);
  REQUIRE(decided.refused.size() == 4);
  CHECK(decided.refused[3].peer == node_id{4});
  CHECK(decided.refused[3].why == messages::refusal::outvoted);
  CHECK(decided.refused[3].measured == doctest::Approx(48 * 48 + 49 * 49));
  CHECK(decided.refused[3].limit == doctest::Approx(1));
}

TEST_CASE("a jury says how much each proposal counted, those too that the rule did not see") {
  aggregation_options o;
  o.rule = rule::trimmed_mean{1};
  o.reputation.enabled = true;
  const auto p = believing(o);
  p->books = actors::empty_books(*p);
  for (int round = 0; round < 30; ++round) {
    p->books->at(node_id{0}).note(node_id{3}, aggregation::conduct::lying);
    p->books->at(node_id{0}).close_round();
  }
  const auto decided = jury(node_id{0}, p).decide(heard({1, 2, 3, 2, 50}), {1}, {});
  REQUIRE(decided.counted.size() == 5);
  const std::vector<float> expected = {0, 0.5, 0.5, 0, 0};  // the fourth is in quarantine
  for (std::uint32_t i = 0; i < 5; ++i) {
    CHECK(decided.counted[i].peer == node_id{i});
    CHECK(decided.counted[i].share == doctest::Approx(expected[i]));
  }
}

TEST_CASE("in a swarm beyond the limit nobody counts") {
  const auto p = plan_of(topology::ring{}, counted_nodes_max + 1, 1);
  CHECK(jury(node_id{0}, p).decide(heard({1, 2, 3}), {1}, {}).counted.empty());
}

TEST_CASE("who is behind is named where that takes weight from its proposal, and only there") {
  const auto named = [](const topology::options& who, const rule::options& rule) {
    aggregation_options o;
    o.rule = rule;
    const auto p = believing(o);
    p->graph = *actors::make_topology(who, 10, 1);
    auto all = heard({1, 1, 1, 1});
    all[1].behind = 2;
    all[3].behind = 7;
    std::vector<std::pair<std::uint32_t, double>> late;
    for (const auto& r : jury(node_id{0}, p).decide(all, {9}, {}).refused) {
      if (r.why != messages::refusal::stale) continue;
      CHECK(r.limit == 0);
      late.emplace_back(r.peer.value, r.measured);
    }
    return late;
  };
  const std::vector<std::pair<std::uint32_t, double>> both = {{1, 2}, {3, 7}};
  CHECK(named(topology::mesh{}, rule::mean{}) == both);
  CHECK(named(topology::mesh{}, rule::median{}).empty());  // each counts as one
  CHECK(named(topology::star{}, rule::median{}) == both);  // the step becomes shorter
}

TEST_CASE("a round with too few proposals fails by name and with the largest legal f") {
  aggregation_options o;
  o.rule = rule::trimmed_mean{2};
  jury j(node_id{0}, believing(o));
  const auto decided = j.decide(heard({0, 1, 2, 3}), {1}, {});
  CHECK_FALSE(decided.combined);
  CHECK(decided.failure ==
        "too_few_contributions: trimmed_mean needs n >= 2 f + 1: with 4 nodes the largest legal "
        "byzantine is 1, not 2");
}

TEST_CASE("of the f liars each who told nonsense is known: fewer are left among the others") {
  for (const bool ratio : {false, true}) {
    aggregation_options o;
    o.rule = rule::trimmed_mean{ratio ? 0U : 2U};
    o.byzantine_ratio = ratio ? 0.4 : 0;
    jury j(node_id{0}, believing(o));
    CHECK(number(j.decide(heard({0, 1, 3, 90}), {1}, {}, 1).combined->parameters) == 2);
    CHECK(number(j.decide(heard({0, 3}), {1}, {}, 3).combined->parameters) == 1.5F);
    CHECK(j.decide({}, {1}, {}, 5).failure == "too_few_contributions: no update is usable");
  }
}

TEST_CASE("of proposals that came early all may be liars that there are") {
  for (const bool ratio : {false, true}) {
    aggregation_options o;
    o.rule = rule::trimmed_mean{ratio ? 0U : 2U};
    o.byzantine_ratio = ratio ? 0.2 : 0;
    jury j(node_id{0}, believing(o));
    CHECK_FALSE(j.decide_early(heard({0, 1, 3, 9}), 10, {1}, {}).combined);
    CHECK(number(j.decide_early(heard({0, 1, 3, 9, 9}), 10, {1}, {}).combined->parameters) == 3);
  }
}

TEST_CASE("a ratio of liars follows the number of proposals") {
  aggregation_options o;
  o.rule = rule::trimmed_mean{};
  o.byzantine_ratio = 0.34;
  jury j(node_id{0}, believing(o));
  CHECK(number(j.decide(heard({0, 1, 80}), {1}, {}).combined->parameters) == 1);
  CHECK(number(j.decide(heard({0, 2}), {1}, {}).combined->parameters) == 1);
  CHECK(j.contributions_min({1}, 3) == 3);
  CHECK(j.contributions_min({1}, 2) == 1);
}

}  // namespace
