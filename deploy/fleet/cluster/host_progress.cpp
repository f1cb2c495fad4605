#include "deploy/fleet/cluster/host_progress.hpp"

#include <algorithm>

namespace starling::deploy {

namespace {

bool has_host_that(std::span<const host_progress> hosts, host_progress::stage is) {
  return std::ranges::count(hosts, is, &host_progress::now) > 0;
}

}  // namespace

bool run_watch::is_over(std::span<const host_progress> hosts, messages::time_point now) {
  using enum host_progress::stage;
  if (std::ranges::all_of(hosts, &host_progress::has_ended)) return true;
  if (has_host_that(hosts, succeeded)) {
    first_success_ = first_success_.value_or(now);
    return now - *first_success_ >= latecomers_within;
  }
  // Once an image has been pulled, a failure to pull it is the registry's, and passes.
  has_any_run_ = has_any_run_ || has_host_that(hosts, running);
  return has_host_that(hosts, failed) || (!has_any_run_ && has_host_that(hosts, blocked));
}

job_step after_start(std::span<const host_progress> hosts, bool was_warned, std::uint64_t rounds,
                     job_history& history) {
  using enum host_progress::stage;
  const auto has_given_up = [](const host_progress& host) {
    return host.now == failed && host.status && *host.status < 128;
  };
  if (has_host_that(hosts, succeeded) || std::ranges::any_of(hosts, has_given_up))
    return job_step::end;
  if (has_host_that(hosts, failed)) {
    return ++history.crashes > cluster_restarts_max ? job_step::give_up_after_crashes
                                                    : job_step::requeue;
  }
  if (!was_warned) return job_step::end;
  history.idle_starts = rounds > history.rounds ? 0 : history.idle_starts + 1;
  history.rounds = std::max(history.rounds, rounds);
  return history.idle_starts < 2 ? job_step::requeue : job_step::give_up_for_lack_of_time;
}

}  // namespace starling::deploy
