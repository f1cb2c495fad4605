#include "deploy/library/state/finished_run.hpp"

#include <doctest/doctest.h>

#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/checkpoint_store_driver.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/run_json.hpp"
#include "tests/support/scratch_folder.hpp"

TEST_CASE("a run is over if its own report says so, and not if it was cut short or has changed") {
  using namespace starling;
  const support::scratch_folder folder;
  swarm_options options;
  const auto over_after = [&](stop_reason reason, bool finished_elsewhere = false) {
    deploy::report_input earlier;
    earlier.configuration = deploy::to_yaml(swarm_options{});
    earlier.result.rounds = 7;
    earlier.result.stopped_by = reason;
    earlier.result.detail = "cannot continue without a: the run has finished there";
    earlier.result.finished_elsewhere = finished_elsewhere;
    REQUIRE(deploy::write_run_directory(folder.path(), earlier));
    return deploy::finished_before(options, folder.path().string(), {}).has_value();
  };
  CHECK_FALSE(deploy::finished_before(options, folder.path().string(), {}));
  CHECK(over_after(stop_reason::rounds_done));
  CHECK(over_after(stop_reason::no_improvement));
  CHECK(over_after(stop_reason::hosts_gone, true));
  CHECK_FALSE(over_after(stop_reason::hosts_gone));
  CHECK_FALSE(over_after(stop_reason::interrupted));
  CHECK_FALSE(over_after(stop_reason::quorum_lost));
  ++options.rounds.max;
  CHECK_FALSE(over_after(stop_reason::rounds_done));
  options = {};
  ++options.seed;
  CHECK_FALSE(over_after(stop_reason::rounds_done));
}

TEST_CASE("a report of release 0.5.0 still says that the others have finished") {
  const auto read = [](const std::string& members) {
    return starling::deploy::from_json(
        R"({"name": "a", "stopped_by": "hosts_gone", "per_round": [], )" + members + '}');
  };
  const auto finished = read(R"("detail": "without a: the run has finished there")");
  const auto gone = read(R"("detail": "without a, gone permanently")");
  CHECK((finished && finished->finished_elsewhere));
  CHECK((gone && !gone->finished_elsewhere));
  CHECK_FALSE(read(R"("finished_elsewhere": "yes")"));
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
