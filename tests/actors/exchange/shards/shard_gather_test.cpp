// Owners that lie, equivocate, fall silent or die.

#include "actors/exchange/shards/shard_gather.hpp"

#include <limits>

#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;
using messages::shard_result;
using messages::shard_result_hash;

namespace {

constexpr std::uint32_t liar = 6;
const setting robust{.rule = rule::trimmed_mean{1}, .step = server::adam{}, .rounds = 3};

/// Replaces each result of the liar, or its hash, with a tensor of the value for that recipient.
std::function<void(letter&)> lie_with(std::function<float(node_id)> value) {
  return [value = std::move(value)](letter& l) {
    if (l.from.value != liar) return;
    const actors::shard_layout layout{model_size, robust.nodes, 1};
    if (auto* result = std::get_if<shard_result>(&l.what)) {
      result->values = filled(layout.size(result->index), value(l.to));
    } else if (auto* hash = std::get_if<shard_result_hash>(&l.what)) {
      hash->hash = {filled(layout.size(hash->index), value(l.to)).digest()};
    }
  };
}

bool is_result(const letter& l) {
  return std::holds_alternative<shard_result>(l.what) ||
         std::holds_alternative<shard_result_hash>(l.what);
}

void check_honest_nodes(const swarm& all, const setting& s) {
  const auto expected = reference(s);
  for (std::uint32_t id = 0; id < liar; ++id) CHECK(model_of(all, id, s.rounds) == expected);
}

}  // namespace

TEST_CASE("an owner that lies or equivocates changes no bit, and delays nothing") {
  const std::vector<std::function<float(node_id)>> lies{
      [](node_id) { return 1e9F; }, [](node_id to) { return static_cast<float>(to.value); },
      [](node_id) { return std::numeric_limits<float>::quiet_NaN(); }};
  std::uint64_t seed = 0;
  for (const auto& lie : lies) {
    swarm all(mesh_plan(robust), shuffled(++seed));
    all.alter = lie_with(lie);
    run_through(all);
    check_honest_nodes(all, robust);
    CHECK(all.now == time_point{});
  }
}

TEST_CASE("an owner that withholds its results changes no bit") {
  swarm all(mesh_plan(robust), shuffled(1));
  all.lose = [](const letter& l) { return l.from.value == liar && is_result(l); };
  run_through(all);
  check_honest_nodes(all, robust);
}

TEST_CASE("a single owner that is silent, or sends what cannot be used, is replaced in the round") {
  const setting s{.rounds = 2};
  const auto plan = mesh_plan(s);
  swarm all(plan, shuffled(1));
  SUBCASE("silent") {
    all.lose = [](const letter& l) { return l.from.value == liar && is_result(l); };
    run_through(all);
  }
  SUBCASE("not finite") {
    all.alter = lie_with([](node_id) { return std::numeric_limits<float>::infinity(); });
    run_through(all);
    CHECK(rejected(closing(all, 0, 1), liar, messages::refusal::non_finite));
  }
  SUBCASE("of another size") {
    all.alter = [](letter& l) {
      auto* result = std::get_if<shard_result>(&l.what);
      if (result != nullptr && l.from.value == liar) result->values = tensor(3);
    };
    run_through(all);
    CHECK(rejected(closing(all, 0, 1), liar, messages::refusal::wrong_shape));
  }
  check_honest_nodes(all, s);
  CHECK(plan->counters->shard_owners_replaced >= liar);
}

TEST_CASE("a node cannot supply the result of a shard that it does not own") {
  const setting s{.rounds = 2};
  const actors::shard_layout layout{model_size, s.nodes};
  const std::vector<node_id> owners = actors::owner_nodes(mesh_plan(s)->options);
  const actors::shard_context context{{0}, owners, [](node_id) { return false; }, {}};
  actors::shard_gather gather({1}, layout);
  actors::shard_outbox out;
  gather.start({}, context);
  gather.add({3}, shard_result{{1}, 2, filled(layout.size(2), 9)}, out);
  gather.step(context, false, out);
  CHECK(gather.value(2).empty());
  gather.add({2}, shard_result{{1}, 2, filled(layout.size(2), 1)}, out);
  gather.step(context, false, out);
  CHECK(gather.value(2) == filled(layout.size(2), 1));
}

TEST_CASE("when an owner dies at any point of a round, the others close it and agree on the next") {
  for (const auto& rule : {rule::options(rule::mean{}), rule::options(rule::median{1})}) {
    // Of its 6 lists, at most 18 shards and at most 18 results or hashes.
    for (std::size_t last_message = 0; last_message < 42; last_message += 3) {
      CAPTURE(last_message);
      const setting s{.rule = rule, .step = server::nesterov{}, .nodes_per_host = 1};
      const auto plan = mesh_plan(s);
      swarm all(plan, shuffled(last_message));
      std::size_t sent = 0;
      all.lose = [&](const letter& l) { return l.from.value == liar && sent++ >= last_message; };
      all.start();
      REQUIRE(all.run([&] { return sent > last_message; }));
      all.stop(liar);
      plan->presence->set_gone(liar, true);
      REQUIRE(all.run());
      for (std::uint32_t id = 0; id < liar; ++id) {
        for (std::uint64_t r = 1; r <= s.rounds; ++r) CHECK(closing(all, id, r).failure == "");
        CHECK(model_of(all, id, s.rounds) == model_of(all, 0, s.rounds));
      }
    }
  }
}

TEST_CASE("a host that is cut off from the majority replaces no owner") {
  const setting s{.nodes = 3, .rounds = 1, .nodes_per_host = 1};
  const auto plan = mesh_plan(s);
  swarm all(plan);
  all.lose = [](const letter& l) { return l.to.value == 0 && is_result(l); };
  all.start();
  REQUIRE(all.run([&] { return all.closed(1, 1) && all.closed(2, 1); }));
  const auto cut_off = [&](bool yes) {
    plan->presence->hold(yes);
    plan->presence->set_gone(1, yes);
    plan->presence->set_gone(2, yes);
  };
  cut_off(true);
  REQUIRE(all.run([&] { return all.now > time_point{} + std::chrono::minutes(2); }));
  CHECK(!all.closed(0, 1));
  cut_off(false);
  all.lose = [](const letter&) { return false; };
  REQUIRE(all.run());
  CHECK(model_of(all, 0, 1) == reference(s));
}

TEST_CASE("a round fails if no owner ever answers") {
  const actors::shard_layout layout{model_size, 12};
  std::vector<node_id> owners;
  for (std::uint32_t i = 0; i < 12; ++i) owners.push_back({i});
  using std::chrono::seconds;
  actors::shard_context context{{20}, owners,     [](node_id) { return false; },
                                {},   seconds(1), seconds(3)};
  actors::shard_gather gather({1}, layout);
  actors::shard_outbox out;
  gather.start({}, context);
  for (int second = 0; second < 3; ++second) {
    gather.step(context, true, out);
    CHECK(!gather.failed());
    context.now += seconds(1);
  }
  CHECK(out.direct.size() == 2 * layout.shards());
  gather.step(context, true, out);
  CHECK(gather.failed());
}
