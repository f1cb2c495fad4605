#include "actors/core/checkpoint/resume.hpp"

#include <doctest/doctest.h>

#include "actors/core/plan/plug_ins.hpp"
#include "tests/actors/small_swarm.hpp"

using namespace starling;

namespace {

/// Two hosts with one node each, as host `here` sees them, resumed from `from`.
std::shared_ptr<actors::plan> resumed_host(std::size_t here, const actors::checkpoint& from) {
  auto run = small_swarm::plan_of(topology::mesh{}, 2, 9);
  run->options.hosts.list = {{.name = "a", .address = {}}, {.name = "b", .address = {}}};
  run->home = std::make_shared<const actors::residence>(run->options.hosts.list, here, 2, 0);
  run->resumed = std::make_shared<const actors::checkpoint>(from);
  return run;
}

}  // namespace

TEST_CASE("a host's checkpoint resumes that host alone, also where its node had saved nothing") {
  actors::checkpoint from{{3}, {{}, {}}};
  from.host = "a";
  CHECK_NOTHROW(actors::prepare_resume(*resumed_host(0, from)));
  CHECK_NOTHROW(actors::check_resumed_host(*resumed_host(0, from)));
  CHECK_THROWS_WITH_AS(actors::check_resumed_host(*resumed_host(1, from)),
                       doctest::Contains("another host, 'a'"), invalid_swarm);
  const auto one_process = resumed_host(0, from);
  one_process->home.reset();
  CHECK_THROWS_AS(actors::check_resumed_host(*one_process), invalid_swarm);
}

TEST_CASE("a checkpoint of version 2 names no host, and must hold all members of this one") {
  actors::checkpoint from{{3}, {{std::byte{1}}, {}}};
  from.version = 2;
  CHECK_NOTHROW(actors::check_resumed_host(*resumed_host(0, from)));
  CHECK_THROWS_AS(actors::check_resumed_host(*resumed_host(1, from)), invalid_swarm);
}

TEST_CASE("extras read back as they were written, and default to the checkpoint's round") {
  double best = 0.5;
  const auto rest = [&best](actors::archive& a) { a(best); };
  actors::checkpoint from{{8}, {{}, {}}};
  from.extras = {actors::write_extras({{6}, {2}}, rest), {}};
  const auto run = resumed_host(0, from);
  best = 0;
  CHECK(actors::read_extras(*run, {1}, rest).saved_in.value == 8);
  CHECK(best == 0);
  CHECK(actors::read_extras(*run, {0}, rest).saved_in.value == 6);
  CHECK(best == 0.5);
  CHECK_THROWS_AS(actors::read_extras(*run, {0}, {}), invalid_swarm);
}

TEST_CASE("a checkpoint whose progress is cut is rejected") {
  actors::checkpoint from{{3}, {{}, {}}};
  from.host = "a";
  from.progress = {std::byte{1}};
  CHECK_THROWS_WITH_AS(actors::prepare_resume(*resumed_host(0, from)), "it is cut or damaged",
                       invalid_swarm);
}
