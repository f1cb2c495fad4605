#include "actors/exchange/ranges/range_source.hpp"

#include "actors/exchange/ranges/range_layout.hpp"
#include "tests/actors/small_swarm.hpp"

namespace range_source_test {

using namespace small_swarm;

TEST_CASE("a leaf announces its update only if the root can combine it by ranges") {
  auto plan = plan_of(topology::star{}, 2, 1);
  plan->options.exchange.shards = shard_mode::on;
  messages::model_update update{{1}, {0}, {5}, 0.5, number(1)};
  const auto announced = [&] {
    return std::holds_alternative<messages::range_list>(
        actors::announce_update(*plan, {2}, update));
  };
  CHECK(announced());
  SUBCASE("automatic, in one process") {
    plan->options.exchange.shards = shard_mode::automatic;
  }
  SUBCASE("off") {
    plan->options.exchange.shards = shard_mode::off;
  }
  SUBCASE("asynchronous") {
    plan->options.rounds.mode = round_mode::asynchronous;
  }
  SUBCASE("compressed") {
    plan->codec.emplace(messages::compression_chain{}, 1);
  }
  SUBCASE("filtered by loss") {
    plan->options.aggregation.by_loss.drop = 1;
  }
  SUBCASE("not finite") {
    update.parameters = number(std::numeric_limits<float>::quiet_NaN());
  }
  CHECK_FALSE(announced());
}

TEST_CASE("a request is answered with the ranges that exist, up to a limit") {
  const messages::model_update update{{3}, {2}, {}, {}, tensor(17 * actors::range_elements + 5)};
  const auto answer = [&](std::uint64_t round, std::uint32_t first, std::uint32_t count) {
    return actors::answer_ranges(update, {{round}, first, count});
  };
  CHECK(answer(3, 0, UINT32_MAX).size() == actors::ranges_per_request_max);
  CHECK(answer(3, UINT32_MAX, UINT32_MAX).empty());
  CHECK(answer(2, 0, 1).empty());
  const auto last = answer(3, 17, 4);
  REQUIRE(last.size() == 1);
  CHECK(std::get<messages::update_range>(last[0]).index == 17);
  CHECK(std::get<messages::update_range>(last[0]).values.size() == 5);
  CHECK(std::get<messages::model_update>(answer(3, 0, 0).at(0))
            .parameters.same_storage(update.parameters));
}

}  // namespace range_source_test
