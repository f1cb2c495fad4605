#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <numbers>

#include "optimizers/reinforcement/environments/cart_pole.hpp"
#include "optimizers/reinforcement/environments/grid_world.hpp"
#include "optimizers/reinforcement/environments/robot_trips.hpp"
#include "optimizers/reinforcement/episode_runner.hpp"
#include "tests/support/places.hpp"

using namespace starling::optimizers;

TEST_CASE("CartPole matches Gymnasium's step by step") {
  std::ifstream vectors(support::source_folder() / "tests/conformance/gymnasium/cart_pole.txt");
  cart_pole world({});
  std::size_t steps = 0;
  std::size_t falls = 0;
  for (cart_pole::coordinates start{}; vectors >> start[0] >> start[1] >> start[2] >> start[3];) {
    world.reset_to(start);
    for (bool terminated = false, truncated = false; !terminated && !truncated; ++steps) {
      std::size_t action = 0;
      std::vector<float> seen(4);
      double reward = 0;
      vectors >> action >> seen[0] >> seen[1] >> seen[2] >> seen[3] >> reward >> terminated >>
          truncated;
      const auto result = world.step({action});
      REQUIRE(result.observation == seen);
      REQUIRE(result.reward == reward);
      REQUIRE(result.terminated == terminated);
      if (terminated) ++falls;
    }
  }
  CHECK(steps > 500);
  CHECK(falls == 5);
}

TEST_CASE("the shortest walk through the grid earns its target return") {
  grid_world world({.slip = 0});
  CHECK(world.reset(1) == one_hot(0, 25));
  CHECK(world.step({0}).observation == one_hot(0, 25));
  double earned = 0;
  step_result last;
  for (const std::size_t action : {1, 1, 1, 1, 2, 2, 2, 2}) {
    REQUIRE(!last.ended());
    last = world.step({action});
    earned += last.reward;
  }
  CHECK(last.terminated);
  CHECK(earned == doctest::Approx(world.spec().target_return.value()));
}

TEST_CASE("a robot's sectors hold the minimum of a dense range scan") {
  const robot::world world({.count = 25}, 3);
  const auto robots = world.robots();
  for (std::size_t self = 0; self < robots.size(); ++self) {
    const robot::pose& at = robots[self].at;
    robot::sector_ranges scanned;
    scanned.fill(100);
    for (int ray = 0; ray < 36'000; ++ray) {
      const double bearing = (ray + 0.5) * std::numbers::pi / 18'000;
      const double x = std::cos(at.heading + bearing);
      const double y = std::sin(at.heading + bearing);
      double& range = scanned[robot::sector_of(bearing)];
      range = std::min(
          {range, ((x > 0 ? 8 : 0) - at.position.x) / x, ((y > 0 ? 8 : 0) - at.position.y) / y});
      for (const auto& other : robots) {
        const double dx = other.at.position.x - at.position.x;
        const double dy = other.at.position.y - at.position.y;
        const double along = dx * x + dy * y;
        const double across = dx * y - dy * x;
        if (along > 0 && std::abs(across) < 0.2)
          range = std::min(range, along - std::sqrt(0.04 - across * across));
      }
    }
    const auto expected = robot::observe(scanned, at, robots[self].goal);
    const auto seen = world.observe_from(self, 1);
    // Rays are 0.01° apart, which matters most where one grazes a disc.
    for (std::size_t k = 0; k < seen.size(); ++k) CHECK(std::abs(seen[k] - expected[k]) < 0.02F);
  }
}

TEST_CASE(
    "a lone robot arrives if it steers, collides if it does not, and times out if it stands") {
  robot_trips world({.count = 1});
  const auto trip = [&](auto choose) {
    step_result last{world.reset(5)};
    while (!last.ended()) last = world.step({choose(last.observation)});
    return last;
  };
  const auto steered =
      trip([](const auto& seen) { return (seen[12] > 0.9F ? 6U : 0U) + (seen[13] > 0 ? 2U : 0U); });
  CHECK(steered.success == true);
  CHECK(steered.reward > 1);
  const auto straight = trip([](const auto&) { return 7U; });
  CHECK(straight.terminated);
  CHECK(straight.reward < -4.9);
  const auto standing = trip([](const auto&) { return 1U; });
  CHECK((standing.truncated && !standing.terminated && standing.success == false));
}

TEST_CASE("a specification needs one kind of action, and an environment must keep to it") {
  CHECK(!find_spec_fault({.observations = 1, .actions = 2}));
  CHECK(find_spec_fault({.observations = 0, .actions = 2}));
  CHECK(find_spec_fault({.observations = 1}));
  CHECK(find_spec_fault({.observations = 1, .actions = 2, .action_low = {0}, .action_high = {1}}));
  CHECK(find_spec_fault({.observations = 1, .action_low = {2}, .action_high = {1}}));
  const auto make = [] { return std::make_unique<cart_pole>(starling::environment::cart_pole{}); };
  CHECK_THROWS_WITH(episode_runner(make, {.observations = 3, .actions = 2}, 1).observation(),
                    "the environment's reset returned an observation of 4 numbers, not 3");
  CHECK_THROWS(episode_runner(make, {.observations = 4, .discrete_states = true}, 1).observation());
}

TEST_CASE("a restored runner replays its episode, unless the environment forbids it or differs") {
  const auto steps_after_restoring = [](bool replayable, std::uint64_t seed) {
    const auto make = [] {
      return std::make_unique<cart_pole>(starling::environment::cart_pole{});
    };
    const environment_spec spec{.observations = 4, .actions = 2, .replayable = replayable};
    episode_runner first(make, spec, 1);
    for (const std::size_t action : {0, 1, 1}) first.step({action});
    state saved;
    first.exchange(saved);
    episode_runner second(make, spec, seed);
    state restored(saved.written());
    second.exchange(restored);
    return second.episode_steps();
  };
  CHECK(steps_after_restoring(true, 1) == 3);
  CHECK(steps_after_restoring(false, 1) == 0);
  CHECK(steps_after_restoring(true, 2) == 0);
}
