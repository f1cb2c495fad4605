// The server optimizer's state at the owners, and across checkpoints.

#include "actors/exchange/shards/shard_aggregator.hpp"

#include "actors/core/plan/plug_ins.hpp"
#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;

namespace {

std::shared_ptr<actors::checkpoint> checkpoint_after_2(const setting& s, shard_mode mode) {
  auto plan = mesh_plan(s, mode);
  plan->options.checkpoint.every = 2;
  swarm all(plan);
  run_through(all);
  auto saved = std::make_shared<actors::checkpoint>();
  saved->round = {2};
  for (std::uint32_t id = 0; id < s.nodes; ++id) {
    const auto report = closing(all, id, 2);
    saved->states.push_back(report.state);
    saved->memories.push_back(report.memory);
    saved->extras.push_back(report.extras);
  }
  return saved;
}

}  // namespace

TEST_CASE("an owner holds the moments of its shards only") {
  const auto held = [](const rule::options& rule, shard_mode mode) {
    const auto plan =
        mesh_plan({.nodes = 5, .rule = rule, .step = server::adam{}, .size = 160}, mode);
    swarm all(plan);
    run_through(all);
    return plan->counters->server_state_bytes.load();
  };
  constexpr std::size_t whole = 2 * 160 * sizeof(float);
  CHECK(held(rule::mean{}, shard_mode::off) == whole);
  CHECK(held(rule::mean{}, shard_mode::on) == whole / 5);
  CHECK(held(rule::median{1}, shard_mode::on) == whole * 3 / 5);
}

TEST_CASE("a sharded run resumes to the same bits, from sharded moments and from whole ones") {
  for (const auto written_by : {shard_mode::on, shard_mode::off}) {
    for (const auto& rule : {rule::options(rule::mean{}), rule::options(rule::median{1})}) {
      const setting s{.rule = rule, .step = server::adam{}};
      auto plan = mesh_plan(s);
      plan->resumed = checkpoint_after_2(s, written_by);
      swarm all(plan, shuffled(1));
      run_through(all);
      CHECK(!all.closed(0, 2));
      CHECK(model_of(all, 0, 4) == reference(s));
      CHECK(plan->counters->server_state_bytes < model_size * sizeof(float));
    }
  }
}

TEST_CASE("sharded moments are not silently dropped by a run that cannot use them") {
  const setting s{.step = server::adam{}};
  auto plan = mesh_plan(s, shard_mode::off);
  plan->resumed = checkpoint_after_2(s, shard_mode::on);
  swarm all(plan);
  CHECK_THROWS_AS(all.start(), invalid_swarm);
}

TEST_CASE("a server step that owners do not take is applied by every node") {
  const setting s{.step = server::adam{}};
  auto plan = mesh_plan(s);
  plan->shards = std::make_shared<actors::shard_owners>(
      actors::shard_owners{actors::owner_nodes(plan->options), false});
  swarm all(plan);
  run_through(all);
  CHECK(model_of(all, 3, 4) == reference(s));
  CHECK(plan->counters->server_state_bytes == 2 * model_size * sizeof(float));
}

TEST_CASE("a lost owner's moments start from zero at its replacement, unless f + 1 owners remain") {
  // Node 6 stays a member, but stops serving as an owner in the last round.
  const auto last_model = [](const setting& s) {
    swarm all(mesh_plan(s));
    all.alter = [](letter& l) {
      auto* result = std::get_if<messages::shard_result>(&l.what);
      if (result != nullptr && l.from.value == 6 && result->round.value == 4) result->values = {};
    };
    run_through(all);
    return model_of(all, 1, 4);
  };
  const setting replicated{.rule = rule::median{1}, .step = server::heavy_ball{}};
  CHECK(last_model(replicated) == reference(replicated));

  const setting single{.step = server::heavy_ball{}};
  const actors::shard_layout layout{model_size, 7};
  const auto model = last_model(single);
  const auto expected = reference(single);
  CHECK(model.slice(0, layout.begin(6)) == expected.slice(0, layout.begin(6)));
  CHECK(layout.slice(model, 6) != layout.slice(expected, 6));
}
