#include "actors/core/resources/process_load.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

TEST_CASE("one process runs all members, and as many train at once as it has threads") {
  const auto run = sample_swarms::planned(sample_swarms::of(8, topology::star{}));
  const auto load = actors::load_of(run, {.threads = 3});
  CHECK(load.trainers == 8);
  CHECK(load.busy == 3);
  CHECK(load.root);
  CHECK(load.remote_inputs == 0);
}

TEST_CASE("a host receives the updates of the members that its own members aggregate") {
  const auto load = [](const topology::options& links, std::size_t host) {
    return actors::load_of(
        sample_swarms::planned(sample_swarms::on_hosts(sample_swarms::of(5, links))), {host});
  };
  CHECK(load(topology::mesh{}, 2).remote_inputs == 4);
  CHECK(load(topology::ring{}, 2).remote_inputs == 2);
  CHECK(load(topology::star{}, 0).remote_inputs == 5);
  CHECK(load(topology::star{}, 0).trainers == 0);
  CHECK(load(topology::star{}, 1).remote_inputs == 0);
  CHECK_THROWS_AS(load(topology::mesh{}, 5), invalid_swarm);
}
