#include "actors/core/swarm/memory_forecast.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("a model that fits in no memory is estimated, with a warning") {
  auto options = sample_swarms::of(2, topology::mesh{});
  options.model = model::mlp{{16, 1'000'000, 1'000'000, 1'000'000, 10}};
  const auto forecast = actors::forecast_memory(options, {}, {});
  CHECK(forecast.sizes.parameters == 2'000'029'000'010);
  CHECK(forecast.one_process.models > 2 * 4 * forecast.sizes.parameters);
  REQUIRE(forecast.warnings.size() == 1);
  CHECK(forecast.warnings.front().starts_with("on this machine the run needs at least"));
}

TEST_CASE("without the data files, a decoder's size follows from the options") {
  auto options = sample_swarms::on_hosts(sample_swarms::of(4, topology::mesh{}));
  options.model = model::gpt_large{};
  options.data = dataset::text{.path = "/nowhere/book.txt"};
  CHECK_THROWS_AS(actors::forecast_memory(options, {}, {}), invalid_swarm);
  const auto forecast = actors::forecast_memory(options, {}, {.data_elsewhere = true});
  CHECK(forecast.sizes.parameters == 355'871'744);
  REQUIRE(forecast.hosts.size() == 4);
  CHECK(forecast.hosts.front().peak() < forecast.one_process.peak());
  CHECK(forecast.exchange.starts_with("sharded"));
  CHECK(forecast.left_out.starts_with("the data"));
}
