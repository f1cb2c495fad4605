#include "actors/core/resources/model_copies.hpp"

#include <doctest/doctest.h>

#include "tests/actors/core/resources/sample_swarms.hpp"

using namespace starling;

namespace {

actors::model_copies copies_on_first_host(const swarm_options& options) {
  const auto run = sample_swarms::planned(sample_swarms::on_hosts(options));
  return actors::model_copies_of(run, actors::load_of(run, {0}), 10'000'000);
}

}  // namespace

TEST_CASE("with shards a host's models do not grow with the swarm, and its moments shrink") {
  auto few = sample_swarms::of(5, topology::mesh{});
  few.server.step = server::adam{};
  auto many = few;
  many.nodes = 20;
  CHECK(copies_on_first_host(many).models < copies_on_first_host(few).models + 1);
  CHECK(copies_on_first_host(few).server_state == doctest::Approx(2.0 / 5));
  CHECK(copies_on_first_host(many).server_state == doctest::Approx(2.0 / 20));
  many.exchange.shards = shard_mode::off;
  CHECK(copies_on_first_host(many).models > 20);
  CHECK(copies_on_first_host(many).server_state == 2);
}
