#include "deploy/library/state/finished_run.hpp"

#include <doctest/doctest.h>

#include "actors/network/membership/attendance.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "tests/support/scratch_folder.hpp"

TEST_CASE("a run is over if its own report says so, and not if it was cut short or has changed") {
  using namespace starling;
  const support::scratch_folder folder;
  swarm_options options;
  const auto over_after = [&](stop_reason reason, const std::string& detail = {}) {
    deploy::report_input earlier;
    earlier.configuration = deploy::to_yaml(swarm_options{});
    earlier.result.rounds = 7;
    earlier.result.stopped_by = reason;
    earlier.result.detail = detail;
    REQUIRE(deploy::write_run_directory(folder.path(), earlier));
    return deploy::finished_before(options, folder.path().string(), {}).has_value();
  };
  CHECK_FALSE(deploy::finished_before(options, folder.path().string(), {}));
  CHECK(over_after(stop_reason::rounds_done));
  CHECK(over_after(stop_reason::no_improvement));
  CHECK(over_after(stop_reason::hosts_gone, "a" + std::string(actors::attendance::finished_note)));
  CHECK_FALSE(over_after(stop_reason::hosts_gone, "cannot continue without a, gone permanently"));
  CHECK_FALSE(over_after(stop_reason::interrupted));
  CHECK_FALSE(over_after(stop_reason::quorum_lost));
  ++options.rounds.max;
  CHECK_FALSE(over_after(stop_reason::rounds_done));
  options = {};
  ++options.seed;
  CHECK_FALSE(over_after(stop_reason::rounds_done));
}

TEST_CASE("a run is over if its checkpoint is of the last round") {
  using namespace starling;
  const support::scratch_folder folder;
  swarm_options options;
  options.checkpoint.path = folder.path() / "checkpoint";
  options.rounds.max = 12;
  REQUIRE(deploy::checkpoint_store::of(options)->write({{12}, {{std::byte{1}}}}).empty());
  CHECK(deploy::finished_before(options, {}, options.checkpoint.path.string()));
  options.rounds.max = 13;
  CHECK_FALSE(deploy::finished_before(options, {}, options.checkpoint.path.string()));
}
