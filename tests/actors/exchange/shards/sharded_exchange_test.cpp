#include "actors/exchange/shards/sharded_exchange.hpp"

#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;

namespace {

/// In models a round: the most that one node has sent.
double most_sent(const swarm& all, const setting& s) {
  std::map<node_id, double> bytes;
  for (const auto& l : all.sent) bytes[l.from] += static_cast<double>(messages::encoded_size(l));
  double most = 0;
  for (const auto& [node, sum] : bytes) most = std::max(most, sum);
  return most / static_cast<double>(s.rounds * s.size * sizeof(float));
}

void check_equal_to_full(const swarm& all, const setting& s) {
  const auto expected = reference(s);
  for (std::uint32_t id = 0; id < s.nodes; ++id) CHECK(model_of(all, id, s.rounds) == expected);
}

}  // namespace

TEST_CASE("without faults a sharded round gives the bits of the full exchange, in any order") {
  const std::vector<rule::options> rules{rule::mean{},          rule::median{1}, rule::median{},
                                         rule::trimmed_mean{2}, rule::meamed{1}, rule::phocas{1}};
  const std::vector<std::optional<server::options>> steps{
      std::nullopt, server::nesterov{}, server::adam{}, server::yogi{}, server::plain{0.5F}};
  std::uint64_t seed = 0;
  for (const auto& rule : rules) {
    for (const auto& step : steps) {
      const setting s{.rule = rule, .step = step, .rounds = 3};
      const auto plan = mesh_plan(s);
      swarm all(plan, shuffled(++seed));
      run_through(all);
      check_equal_to_full(all, s);
      CHECK(plan->counters->sharded_rounds == s.nodes * s.rounds);
      CHECK(count_sent<messages::model_update>(all) == 0);
      CHECK(count_sent<messages::shard_request>(all) == 0);
      CHECK(all.now == time_point{});
      CHECK(closing(all, 0, 3).accepted == s.nodes);
      CHECK(closing(all, 0, 3).refused.empty());
      CHECK(closing(all, 0, 3).disputed.empty());
    }
  }
}

TEST_CASE("a node sends about 2f + 2 models a round") {
  for (const auto& [nodes, rule, limit] :
       {std::tuple<std::size_t, rule::options, double>{6, rule::mean{}, 1.8},
        {16, rule::trimmed_mean{1}, 4.2}}) {
    const setting s{.nodes = nodes, .rule = rule, .rounds = 1, .size = 1U << 15U};
    swarm all(mesh_plan(s));
    run_through(all);
    CHECK(most_sent(all, s) < limit);
  }
}

TEST_CASE("the owners of a shard are on different hosts, and a host's other nodes own nothing") {
  const setting s{.nodes = 8, .rule = rule::median{1}, .step = server::adam{}, .nodes_per_host = 2};
  swarm all(mesh_plan(s), shuffled(1));
  run_through(all);
  check_equal_to_full(all, s);
  for (const auto& l : all.sent) {
    if (std::holds_alternative<messages::update_shard>(l.what)) CHECK(l.to.value % 2 == 0);
  }
}

TEST_CASE("a model with fewer shards than nodes, or of unknown size, is sharded too") {
  const setting s{.rule = rule::trimmed_mean{1}, .size = 35};
  auto plan = mesh_plan(s);
  plan->dimension = 0;
  swarm all(plan, last_come());
  run_through(all);
  check_equal_to_full(all, s);
  CHECK(plan->counters->sharded_rounds == s.nodes * s.rounds);
}

TEST_CASE("lost messages are requested again, and change no bit") {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    const setting s{.rule = seed % 2 == 0 ? rule::options(rule::mean{}) : rule::trimmed_mean{1},
                    .step = server::adam{}};
    swarm all(mesh_plan(s), shuffled(seed));
    messages::random_source random(seed);
    all.lose = [&](const letter&) { return random.below(10) == 0; };
    run_through(all);
    check_equal_to_full(all, s);
  }
}

TEST_CASE("the shares that a node reports are those of the updates in its shards") {
  swarm all(mesh_plan({.nodes = 3, .rounds = 1}));
  run_through(all);
  const auto counted = closing(all, 1, 1).counted;
  REQUIRE(counted.size() == 3);
  for (std::uint32_t i = 0; i < 3; ++i) {
    CHECK(counted[i].share == doctest::Approx((i + 1) / 6.0));  // node i has i + 1 samples
  }
}

TEST_CASE("with a quorum below 1 all rounds close, and the nodes stay close together") {
  for (const auto mode : {round_mode::synchronous, round_mode::semi_synchronous}) {
    for (const auto& rule : {rule::options(rule::mean{}), rule::options(rule::median{1})}) {
      const setting s{.rule = rule};
      auto plan = mesh_plan(s);
      plan->options.rounds.quorum = 0.7;
      plan->options.rounds.mode = mode;
      swarm all(plan, shuffled(3));
      all.start();
      all.stop(6);
      REQUIRE(all.run());
      for (std::uint32_t id = 0; id < 6; ++id) {
        CHECK(largest(model_of(all, id, s.rounds)) <= static_cast<float>(s.rounds));
      }
      CHECK(plan->counters->shard_owners_replaced > 0);
    }
  }
}

TEST_CASE("an owner that was not drawn does not count its own model") {
  const setting s{.rule = rule::median{1}};
  auto plan = mesh_plan(s);
  plan->options.rounds.sample = 0.6;
  swarm all(plan, shuffled(1));
  run_through(all);
  CHECK(count_sent<messages::shard_request>(all) == 0);
  for (std::uint32_t id = 0; id < s.nodes; ++id) {
    CHECK(model_of(all, id, s.rounds) == model_of(all, 0, s.rounds));
    CHECK(closing(all, id, s.rounds).accepted == 4);
  }
}

TEST_CASE("a restarted node catches up from whole updates, and all go on with one model") {
  for (const auto& rule : {rule::options(rule::mean{}), rule::options(rule::median{1})}) {
    const setting s{.rule = rule, .step = server::nesterov{}, .rounds = 6};
    swarm all(mesh_plan(s), shuffled(5));
    all.start();
    REQUIRE(all.run([&] { return all.closed(2, 2); }));
    all.stop(2);
    all.restart(2, 1);
    REQUIRE(all.run());
    CHECK(count_sent<messages::model_update>(all) > 0);
    for (std::uint32_t id = 0; id < s.nodes; ++id) {
      CHECK(model_of(all, id, 6) == model_of(all, 0, 6));
      CHECK(closing(all, id, 6).accepted == s.nodes);
    }
  }
}

TEST_CASE("the shards of a node that is away go to the next owner at once") {
  const setting s{.step = server::adam{}, .rounds = 5};
  auto plan = mesh_plan(s);
  plan->options.rounds.quorum = 0.85;
  plan->options.faults.absences = {{{3}, {1}, {3}}};
  swarm all(plan, shuffled(2));
  all.start();
  REQUIRE(all.run([&] { return all.closed(0, 2); }));
  CHECK(all.now == time_point{});
  REQUIRE(all.run());
  for (std::uint32_t id = 0; id < s.nodes; ++id) CHECK(model_of(all, id, 5) == model_of(all, 0, 5));
}

TEST_CASE("nodes that exchange whole updates and nodes that shard reach the same model") {
  for (const auto& rule : {rule::options(rule::mean{}), rule::options(rule::median{1})}) {
    const setting s{.rule = rule};
    swarm all(mesh_plan(s), shuffled(4));
    all.replan(1, mesh_plan(s, shard_mode::off));
    all.replan(2, mesh_plan(s, shard_mode::off));
    run_through(all);
    check_equal_to_full(all, s);
    CHECK(all.now == time_point{});
  }
}

TEST_CASE("a rule that needs whole updates takes over from its round on") {
  const setting s{};
  const auto changed = [&](shard_mode mode) {
    auto plan = mesh_plan(s, mode);
    auto krum = *actors::in_force({.rule = rule::krum{1}});
    krum.from = {3};
    plan->live.rules->change(krum);
    return plan;
  };
  swarm sharded(changed(shard_mode::on), shuffled(1));
  swarm full(changed(shard_mode::off));
  run_through(sharded);
  run_through(full);
  CHECK(model_of(sharded, 0, 4) == model_of(full, 0, 4));
  CHECK(count_sent<messages::shard_list>(sharded) == 2 * s.nodes * (s.nodes - 1));
}
