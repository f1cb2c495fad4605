#include "actors/core/resources/memory_estimate.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

namespace {

actors::memory_estimate estimate_with_adam(const swarm_options& options, std::size_t parameters) {
  auto sizes = actors::workload_of_clients(parameters);
  sizes.optimizer = strategy::adam{};
  return actors::estimate_memory(sample_swarms::planned(options), sizes, {.threads = 2});
}

}  // namespace

TEST_CASE("the lower bound counts only the nodes that are certain to train") {
  auto options = sample_swarms::of(10, topology::star{});
  const auto all = estimate_with_adam(options, 1000);
  CHECK(all.certain == (1 + 10 * 3) * 4000);
  CHECK(all.certain < all.peak() - all.program);
  options.rounds.sample = 0.1;
  CHECK(estimate_with_adam(options, 1000).certain == (1 + 3) * 4000);
}

TEST_CASE("an estimate beyond 64 bits does not wrap around") {
  const auto options = sample_swarms::of(1000, topology::star{});
  CHECK(estimate_with_adam(options, std::size_t{1} << 60U).peak() > std::uint64_t{1} << 60U);
}

TEST_CASE("with a device, updates and moments are certain there, and not in the process") {
  auto sizes = actors::workload_of_clients(1000);
  sizes.optimizer = strategy::adam{};
  sizes.device_step = 500;
  const auto memory = actors::estimate_memory(
      sample_swarms::planned(sample_swarms::of(10, topology::star{})), sizes, {.threads = 2});
  CHECK(memory.certain == 4000);
  CHECK(memory.optimizer == 0);
  CHECK(memory.device_certain == (1 + 10 * 3) * 4000 + 500);
  CHECK(memory.device >= memory.device_certain + 10 * 2 * 4000);
}
