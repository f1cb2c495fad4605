#include "deploy/fleet/cluster/host_progress.hpp"

#include <vector>

#include <doctest/doctest.h>

using namespace starling;
using deploy::host_progress;
using deploy::job_step;
using stage = host_progress::stage;
using hosts = std::vector<host_progress>;

namespace {

host_progress failed_with(int status) {
  return {.now = stage::failed, .status = status};
}

}  // namespace

TEST_CASE("a run on a cluster is over once a host has failed, or all have ended") {
  const messages::time_point now;
  CHECK_FALSE(deploy::run_watch().is_over(hosts{{stage::running}, {stage::queued}}, now));
  CHECK(deploy::run_watch().is_over(hosts{{stage::running}, failed_with(2)}, now));
  CHECK(deploy::run_watch().is_over(hosts{{stage::stopped}, {stage::succeeded}}, now));
}

TEST_CASE("after one host has succeeded, the others have three minutes") {
  deploy::run_watch watch;
  const hosts late{{stage::succeeded}, failed_with(1), {stage::running}};
  const messages::time_point now;
  CHECK_FALSE(watch.is_over(late, now));
  CHECK_FALSE(watch.is_over(late, now + std::chrono::seconds(179)));
  CHECK(watch.is_over(late, now + std::chrono::seconds(180)));
}

TEST_CASE("an image that cannot be pulled ends a run only before any host has run") {
  const hosts blocked{{stage::blocked}, {stage::queued}};
  CHECK(deploy::run_watch().is_over(blocked, {}));
  deploy::run_watch watch;
  CHECK_FALSE(watch.is_over(hosts{{stage::running}, {stage::running}}, {}));
  CHECK_FALSE(watch.is_over(blocked, {}));
}

TEST_CASE("a Slurm job is requeued after three crashes at most, and never after an error") {
  deploy::job_history history;
  CHECK(after_start(hosts{failed_with(2), failed_with(137)}, false, 0, history) == job_step::end);
  CHECK(after_start(hosts{{stage::succeeded}, failed_with(137)}, true, 9, history) ==
        job_step::end);
  CHECK(after_start(hosts{{stage::stopped}}, false, 0, history) == job_step::end);
  const hosts killed{{stage::stopped}, failed_with(137)};
  for (int crash = 0; crash < 3; ++crash)
    CHECK(after_start(killed, false, 0, history) == job_step::requeue);
  CHECK(after_start(killed, false, 0, history) == job_step::give_up_after_crashes);
}

TEST_CASE("the time limit requeues a Slurm job for as long as it closes rounds") {
  deploy::job_history history;
  const hosts stopped{{stage::stopped}, {stage::stopped}};
  for (const std::uint64_t rounds : {0, 1, 1, 2, 50, 50})
    CHECK(after_start(stopped, true, rounds, history) == job_step::requeue);
  CHECK(after_start(stopped, true, 50, history) == job_step::give_up_for_lack_of_time);
}
