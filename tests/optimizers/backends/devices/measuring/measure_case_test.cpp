#include "optimizers/backends/devices/measuring/measure_case.hpp"

#include <doctest/doctest.h>

#include "tests/support/devices.hpp"

namespace {

using namespace starling::optimizers;
using devices::measured_part;

std::vector<devices::device_figure> figures_of(const std::shared_ptr<devices::device>& on,
                                               const devices::device_case& wanted,
                                               const std::vector<measured_part>& parts) {
  std::vector<devices::device_figure> all;
  measure_case(on, wanted, parts, {.repetitions = 2, .each = {}},
               [&](const auto& figure) { all.push_back(figure); });
  return all;
}

devices::swarm_case two_perceptrons() {
  return {.model = "mlp", .nodes = 2};
}

}  // namespace

TEST_CASE("a benchmark checks and times rounds and rules" * doctest::test_suite("devices")) {
  for (const auto& on : support::devices()) {
    const auto swarm =
        figures_of(on, two_perceptrons(), {measured_part::checks, measured_part::rounds});
    REQUIRE(swarm.size() == 3);
    CHECK(swarm[0].values.at(0) < 1e-4);
    CHECK(swarm[1].labels.at(0).second == "mean");
    CHECK(swarm[2].values.size() == 2);
    CHECK(figures_of(on, devices::rules_case{.rows = 6, .columns = 300}, {}).size() == 3);
  }
}

TEST_CASE("a benchmark rejects a device that computes nothing") {
  CHECK_THROWS_WITH(figures_of(support::idle_device(), two_perceptrons(), {measured_part::checks}),
                    doctest::Contains("on the processor"));
  CHECK_THROWS_WITH(
      figures_of(support::idle_device(), devices::rules_case{.rows = 6, .columns = 300}, {}),
      doctest::Contains("the mean of column"));
}

TEST_CASE("a benchmark lists each launch, and tries other tilings for each product") {
  const auto on = support::idle_device();
  const auto is_product = [](const devices::device_figure& one) {
    return one.labels.at(0).second.starts_with("product");
  };
  // Two layers forward, the way back through the second, and two gradients.
  CHECK(std::ranges::count_if(figures_of(on, two_perceptrons(), {measured_part::launches}),
                              is_product) == 5);
  const auto tiles = figures_of(on, two_perceptrons(), {measured_part::tiles});
  CHECK(tiles.size() == 5);
  for (const auto& one : tiles) {
    CHECK(one.values.at(0) <= one.limit);
    CHECK(one.labels.at(2).second != "");
  }
}
