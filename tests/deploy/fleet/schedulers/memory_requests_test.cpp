#include "deploy/fleet/schedulers/memory_requests.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("a host's request follows its model") {
  auto swarm = sample_swarms::on_hosts(sample_swarms::of(2, topology::mesh{}));
  const auto small = deploy::request_memory(swarm);
  CHECK(small.mebibytes.at("host-0") <= 128);
  CHECK(small.warning.empty());
  swarm.model = model::mlp{{16, 16'384, 16'384, 10}};  // 1 GiB
  CHECK(deploy::request_memory(swarm).mebibytes.at("host-0") > 4 * 1024);
}

TEST_CASE("where the members are other programs, the request is a default with a warning") {
  auto swarm = sample_swarms::on_hosts(sample_swarms::of(2, topology::mesh{}));
  swarm.strategy = strategy::process{.command = {"true"}};
  const auto requests = deploy::request_memory(swarm);
  CHECK(requests.mebibytes.at("host-1") == 512);
  CHECK(requests.warning.find("cannot be estimated") != std::string::npos);
}
