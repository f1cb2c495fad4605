#include <chrono>

#include "actors/core/checkpoint/archive.hpp"
#include "actors/exchange/ranges/range_source.hpp"
#include "tests/actors/core/aggregator/vector_swarm.hpp"

namespace aggregator_ranges_test {

using namespace vector_swarm;
using namespace std::chrono_literals;
using messages::range_request;
using messages::refusal;
using messages::update_range;

/// Three ranges, the last of which is no multiple of a vector register.
constexpr std::size_t dimension = 2 * actors::range_elements + 37;
constexpr std::uint32_t leaves = 5;

const std::vector<messages::model_update>& updates() {
  static const auto all = [] {
    std::vector<messages::model_update> made;
    for (std::uint32_t i = 0; i < leaves; ++i) {
      made.push_back({{1}, {0}, {i + 1}, 0.5 * i, random_vector(dimension, i + 10)});
    }
    return made;
  }();
  return all;
}

/// The root of a star of five leaves in its first round; the test plays the leaves.
struct pulling_root {
  explicit pulling_root(const rule::options& how = rule::mean{}, std::size_t liars = 0)
      : plan(plan_of(topology::star{}, leaves, 2)) {
    plan->dimension = dimension;
    plan->initial = updates()[0].parameters;
    plan->options.evaluation.every = 1;
    plan->options.exchange.shards = shard_mode::on;
    plan->live.rules = std::make_shared<actors::rule_schedule>(
        actors::rule_in_force{"rule", [how] { return *aggregation::make_rule(how); },
                              [liars](std::size_t) { return liars; }});
    core.emplace(node_id{leaves}, plan);
    core->start(now, out);
    out.clear();
  }

  void hear(std::uint32_t from, messages::content what) {
    core->hear({{from}, {leaves}, std::move(what)}, now, out);
  }
  void announce(std::initializer_list<std::uint32_t> senders) {
    for (const auto i : senders) hear(i, actors::announce_update(*plan, {leaves}, own[i]));
  }
  /// Answers the root's requests until it has none left. `pass` may change an answer or drop it.
  template <class Pass>
  void answer(Pass pass) {
    while (!out.letters.empty()) {
      for (const auto& l : std::exchange(out.letters, {})) {
        const auto* request = std::get_if<range_request>(&l.what.what);
        if (request == nullptr) continue;
        for (auto& part : actors::answer_ranges(own[l.what.to.value], *request)) {
          if (pass(l.what.to.value, part)) hear(l.what.to.value, std::move(part));
        }
      }
    }
  }
  void answer() {
    answer([](std::uint32_t, messages::content&) { return true; });
  }
  void wait() {
    now = core->next_deadline().value();
    core->wake(now, out);
  }
  [[nodiscard]] const member_report& report() const { return out.reports.at(0); }

  std::vector<messages::model_update> own = updates();
  std::shared_ptr<actors::plan> plan;
  std::optional<actors::aggregator> core;
  time_point now{};
  effects out;
};

/// The report of a root that gets these updates whole, and unusable ones from the other leaves.
member_report of_whole_updates(std::initializer_list<std::uint32_t> senders,
                               const rule::options& how = rule::mean{}, std::size_t liars = 0) {
  pulling_root root(how, liars);
  for (const auto i : senders) root.hear(i, root.own[i]);
  for (std::uint32_t i = 0; i < leaves && root.out.reports.empty(); ++i) {
    root.hear(i, messages::model_update{{1}, {0}, {}, {}, {}});
  }
  return root.report();
}

bool is_range(const messages::content& part, std::uint32_t from_index) {
  const auto* range = std::get_if<update_range>(&part);
  return range != nullptr && range->index >= from_index;
}

TEST_CASE("ranges give the bits of whole updates, also beside leaves that send theirs whole") {
  for (const auto& how : std::vector<rule::options>{rule::mean{}, rule::median{},
                                                    rule::trimmed_mean{}, rule::meamed{}}) {
    const std::size_t liars = std::holds_alternative<rule::mean>(how) ? 0 : 1;
    pulling_root root(how, liars);
    root.announce({4, 0, 2});
    root.hear(1, root.own[1]);
    CHECK(root.out.letters.empty());
    root.announce({3});
    CHECK(all_of<range_request>(root.out.letters).size() == 4);
    root.answer();
    const auto whole = of_whole_updates({0, 1, 2, 3, 4}, how, liars);
    CHECK(root.report().model == whole.model);
    CHECK(root.report().accepted == leaves);
    CHECK(root.report().train_score == whole.train_score);
    CHECK(root.report().counted.size() == leaves);
  }
}

TEST_CASE("a leaf whose last range is bad counts in no range, and is one of the f") {
  for (const auto why : {refusal::wrong_model, refusal::wrong_shape, refusal::non_finite}) {
    pulling_root root(rule::trimmed_mean{}, 1);
    auto list =
        std::get<messages::range_list>(actors::announce_update(*root.plan, {leaves}, root.own[2]));
    auto bad = tensor(why == refusal::wrong_shape ? 36 : 37);
    if (why == refusal::non_finite) {
      bad.mutate()[5] = std::numeric_limits<float>::infinity();
      list.ranges[2] = {bad.digest()};
    }
    root.hear(2, list);
    root.announce({0, 1, 3, 4});
    root.answer([&](std::uint32_t from, messages::content& part) {
      if (from == 2 && is_range(part, 2)) std::get<update_range>(part).values = bad;
      return true;
    });
    CHECK(root.report().model == of_whole_updates({0, 1, 3, 4}, rule::trimmed_mean{}, 1).model);
    CHECK(root.report().accepted == 4);
    REQUIRE(root.report().refused.size() == 1);
    CHECK(root.report().refused[0].why == why);
  }
}

TEST_CASE("a leaf that stalls is missing again after a deadline") {
  pulling_root root;
  root.plan->options.rounds.quorum = 0.8;
  const auto stalls = [](std::uint32_t from, messages::content& part) {
    return from != 1 || !is_range(part, 1);
  };
  root.announce({0, 1, 2, 3});
  while (root.now < time_point(2s)) {
    root.answer(stalls);
    root.wait();
  }
  REQUIRE(root.out.reports.empty());
  SUBCASE("another leaf completes the quorum") {
    root.announce({4});
    root.answer(stalls);
    CHECK(root.report().model == of_whole_updates({0, 2, 3, 4}).model);
  }
  SUBCASE("it is called again, and may send its update whole") {
    root.wait();
    CHECK(all_of<messages::start_round>(root.out.letters).size() == 2);
    root.announce({1});
    CHECK(all_of<range_request>(root.out.letters).at(0).count == 0);
    root.answer(stalls);
    CHECK(root.report().model == of_whole_updates({0, 1, 2, 3}).model);
  }
  SUBCASE("nobody answers, and the quorum is lost") {
    while (root.out.reports.empty()) root.wait();
    CHECK(root.report().what == member_report::kind::quorum_lost);
    CHECK(root.report().missing == std::vector<node_id>{{1}, {4}});
  }
}

TEST_CASE("a pull may take longer than all deadlines of its round, and repairs lost ranges") {
  pulling_root root;
  root.plan->options.rounds.deadlines_missed_max = 1;
  root.announce({0, 1, 2, 3, 4});
  for (std::uint32_t arrived = 1; arrived <= 3; ++arrived) {
    for (int i = 0; i < 3; ++i) root.wait();
    root.answer([&](std::uint32_t, messages::content& part) { return !is_range(part, arrived); });
  }
  CHECK(root.now == time_point(4500ms));
  CHECK(root.report().model == of_whole_updates({0, 1, 2, 3, 4}).model);
}

TEST_CASE("an update that is announced during a pull is late") {
  pulling_root root;
  root.plan->options.rounds.quorum = 0.6;
  root.announce({0, 1, 2, 3});
  root.answer();
  CHECK(root.report().model == of_whole_updates({0, 1, 2}).model);
  CHECK(root.report().refused.at(0).why == refusal::late);
}

TEST_CASE("an update is requested whole if the rule needs that, or its list does not fit") {
  pulling_root leaf;
  auto list =
      std::get<messages::range_list>(actors::announce_update(*leaf.plan, {leaves}, leaf.own[0]));
  rule::options how = rule::mean{};
  SUBCASE("rule") {
    how = rule::krum{};
  }
  SUBCASE("hashes") {
    list.ranges.pop_back();
  }
  SUBCASE("size") {
    list.elements = UINT64_MAX;
  }
  pulling_root root(how);
  root.hear(0, list);
  CHECK(all_of<range_request>(root.out.letters).at(0).count == 0);
}

TEST_CASE("a pull goes on from a snapshot") {
  pulling_root root;
  root.announce({0, 1, 2, 3, 4});
  root.answer(
      [](std::uint32_t from, messages::content& part) { return from != 3 || !is_range(part, 1); });
  actors::archive writing;
  writing(*root.core);
  const auto bytes = writing.take();
  pulling_root resumed;
  resumed.core.emplace(node_id{leaves}, resumed.plan);
  actors::archive reading(bytes);
  reading(*resumed.core);
  REQUIRE(reading.complete());
  resumed.wait();
  resumed.answer();
  CHECK(resumed.report().model == of_whole_updates({0, 1, 2, 3, 4}).model);
}

TEST_CASE("leaves and root agree on ranges over links that lose and reorder") {
  std::vector<tensor> models;
  for (const auto mode : {shard_mode::off, shard_mode::on}) {
    const vector_tree tree(topology::star{}, 3, 2, dimension);
    tree.plan->options.exchange.shards = mode;
    small_swarm::swarm all(tree.plan, shuffled(2));
    all.lose = [random = messages::random_source(6)](const letter&) mutable {
      return random.below(5) == 0;
    };
    all.start();
    REQUIRE(all.run());
    REQUIRE(all.closed(tree.root(), 2));
    CHECK((count_sent<update_range>(all) >= 18) == (mode == shard_mode::on));
    models.push_back(all.reports_of(tree.root()).back().model);
  }
  CHECK(models[0] == models[1]);
}

}  // namespace aggregator_ranges_test
