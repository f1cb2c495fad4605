#include "actors/core/resources/memory_check.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("a run is rejected by its lower bound, and warned of by its estimate") {
  constexpr std::uint64_t gib = 1U << 30U;
  const actors::memory_estimate needed{
      .program = gib, .models = 2 * gib, .activations = 6 * gib, .certain = 5 * gib};
  const auto with = [&](std::uint64_t bytes) {
    return actors::check_fit({}, needed, {bytes, "the cgroup's memory limit"});
  };
  CHECK_FALSE(with(8 * gib));
  CHECK_FALSE(with(5 * gib).value().certain);
  const auto problem = with(4 * gib).value();
  CHECK(problem.certain);
  CHECK(problem.key == "strategy.batch");
  CHECK(problem.text.starts_with(
      "the run needs at least 5.0 GiB of memory, with 4.0 GiB available (the cgroup's memory "
      "limit), and probably about 8.0 GiB; activations 6.0 GiB: lower strategy.batch"));
  CHECK(problem.text.find("checkpoint") == std::string::npos);
}

TEST_CASE("a host is judged by its own members") {
  const auto run =
      sample_swarms::planned(sample_swarms::on_hosts(sample_swarms::of(2, topology::star{})));
  auto sizes = actors::workload_of_clients(1000);
  sizes.optimizer = strategy::sgd{};
  sizes.step_certain = sizes.step.stored = 1e17;
  actors::memory_guard root("root");
  root.require_fit(run, sizes, 1);
  CHECK(root.warning(run, 1).empty());
  CHECK_THROWS_AS(actors::memory_guard("host-0").require_fit(run, sizes, 1), invalid_swarm);
}
