#include "actors/core/checkpoint/save_schedule.hpp"

#include <doctest/doctest.h>

using namespace starling;

TEST_CASE("members save when a checkpoint is due, and after every round if they can be behind") {
  actors::plan run;
  run.options.rounds.max = 25;
  CHECK_FALSE(actors::saves_after(run, {25}));
  run.options.checkpoint.every = 10;
  CHECK(actors::in_lockstep(run.options));
  CHECK_FALSE(actors::saves_after(run, {9}));
  CHECK(actors::saves_after(run, {10}));
  CHECK(actors::saves_after(run, {25}));
  const auto lockstep = run.options;
  for (const auto change : {+[](swarm_options& o) { o.rounds.quorum = 0.6; },
                            +[](swarm_options& o) { o.rounds.sample = 0.5; },
                            +[](swarm_options& o) { o.rounds.mode = round_mode::asynchronous; },
                            +[](swarm_options& o) { o.faults.absent = 0.1; },
                            +[](swarm_options& o) { o.emulate.loss = 0.1; }}) {
    run.options = lockstep;
    change(run.options);
    CHECK(actors::saves_after(run, {9}));
  }
}
