// Members that send owners different, unlisted or unusable shards.

#include "actors/exchange/shards/shard_reduce.hpp"

#include <limits>

#include "tests/actors/exchange/shards/sharded_swarm.hpp"

using namespace sharded_swarm;
using messages::refusal;
using messages::shard_part;
using messages::update_shard;

namespace {

constexpr std::uint32_t lying_member = 6;
const setting trimmed{.rule = rule::trimmed_mean{1}, .rounds = 1};
const actors::shard_layout seven{model_size, 7, 1};

}  // namespace

TEST_CASE("a member that sends each owner another update cannot move a result out of range") {
  const auto plan = mesh_plan(trimmed);
  swarm all(plan, shuffled(1));
  all.alter = [](letter& l) {
    if (l.from.value != lying_member) return;
    const std::array values{1e6F, -1e6F, 0.1F};
    const auto forged = filled(model_size, values[l.to.value % 3]);
    if (auto* list = std::get_if<messages::shard_list>(&l.what)) {
      *list = actors::list_of({list->round, {}, {1}, 0, forged}, seven);
    } else if (auto* shard = std::get_if<update_shard>(&l.what)) {
      shard->values = seven.slice(forged, shard->index);
    }
  };
  run_through(all);
  CHECK(plan->counters->shards_disputed > 0);
  CHECK(all.now == time_point{});
  for (std::uint32_t id = 0; id < lying_member; ++id) {
    CHECK(largest(model_of(all, id, 1)) <= 1);
    const auto disputed = closing(all, id, 1).disputed;
    CHECK(std::ranges::count(disputed, node_id{lying_member}) == 1);
  }
}

TEST_CASE("a shard that is unusable or not as listed is left out by all of its owners") {
  const std::vector<std::pair<tensor, refusal>> faults{
      {filled(seven.size(1), std::numeric_limits<float>::quiet_NaN()), refusal::non_finite},
      {filled(seven.size(1), 1e6F), refusal::wrong_model},
      {tensor(3), refusal::wrong_shape}};
  for (const auto& fault : faults) {
    const auto plan = mesh_plan(trimmed);
    swarm all(plan, shuffled(2));
    all.alter = [&](letter& l) {
      auto* shard = std::get_if<update_shard>(&l.what);
      if (shard == nullptr || l.from.value != lying_member || shard->index != 1) return;
      shard->values = fault.first;
    };
    run_through(all);
    CHECK(plan->counters->shards_disputed == 0);
    CHECK(largest(model_of(all, 0, 1)) <= 1);
    CHECK(seven.slice(model_of(all, 0, 1), 2) == seven.slice(reference(trimmed), 2));
    for (std::uint32_t owner = 1; owner <= 3; ++owner) {
      CHECK(rejected(closing(all, owner, 1), lying_member, fault.second));
    }
  }
}

TEST_CASE("a list of another size is rejected at once, with both sizes") {
  swarm all(mesh_plan(trimmed));
  all.alter = [](letter& l) {
    auto* list = std::get_if<messages::shard_list>(&l.what);
    if (list != nullptr && l.from.value == lying_member) list->elements = 5;
  };
  run_through(all);
  const auto report = closing(all, 0, 1);
  CHECK(report.accepted == 6);
  REQUIRE(rejected(report, lying_member, refusal::wrong_shape));
  CHECK(report.refused.front().measured == 5);
  CHECK(report.refused.front().limit == model_size);
  CHECK(all.now == time_point{});
}

TEST_CASE("a replacement requests the shard, and answers each node with what it asked for") {
  const actors::shard_layout layout{model_size, 3};
  const std::vector<node_id> owners{{0}, {1}, {2}};
  const actors::shard_context context{{1}, owners, [](node_id id) { return id.value == 0; }, {}};
  const auto first = [](std::uint32_t, const actors::shard_inputs::taken& inputs) {
    return inputs.usable.empty() ? tensor() : inputs.usable.front().parameters;
  };
  const messages::model_update update{{1}, {}, {1}, 0, filled(model_size, 2)};
  const update_shard part{{1}, 0, layout.slice(update.parameters, 0)};
  actors::shard_reduce reduce({1}, layout, 1);
  reduce.inputs().add({2}, actors::list_of(update, layout));
  CHECK(!reduce.add({2}, part));  // not yet its shard
  reduce.start({{{0}, {}, {}}, {{2}, {}, {}}});

  actors::shard_outbox asked;
  reduce.request({2}, {{1}, 0, shard_part::result_hash}, asked);
  reduce.step(context, first, asked);
  REQUIRE(asked.direct.size() == 1);  // the absent node 0 is not asked
  CHECK(std::get<messages::shard_request>(asked.direct[0].second).part == shard_part::update);

  actors::shard_outbox answered;
  CHECK(reduce.add({2}, part));
  reduce.step(context, first, answered);
  REQUIRE(answered.direct.size() == 1);
  CHECK(std::get<messages::shard_result_hash>(answered.direct[0].second).hash.value ==
        part.values.digest());
  CHECK(answered.to_all.empty());
}
