#include "actors/core/swarm/monitor/deadline_advice.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "actors/core/plan/plan.hpp"

namespace starling::actors {

namespace {

double as_seconds(messages::duration time) {
  return std::chrono::duration<double>(time).count();
}

/// The messages of a round that follow each other.
double sequential_messages(const plan& run) {
  constexpr double secure_sum_steps = 8;
  constexpr double vote_steps = 4;
  double count = run.shards ? 1 : 0;
  for (auto above = run.graph->parent({0}); above; above = run.graph->parent(*above)) count += 2;
  if (run.graph->aggregators() == 0) count += 1;
  return count + (run.buckets ? secure_sum_steps : 0) + (run.votes() ? vote_steps : 0);
}

double transfer_seconds(const plan& run, std::uint64_t rounds_closed) {
  const auto& link = run.options.emulate;
  const double delay = as_seconds(link.latency + link.jitter);
  if (link.bandwidth_bits_per_second == 0) return delay;
  const std::uint64_t number_bytes = run.precision == messages::precision::float32 ? 4 : 8;
  // Where only the members know the model's size, the traffic of a round bounds it.
  const std::uint64_t bytes = run.dimension > 0 ? run.dimension * number_bytes
                                                : run.counters->bytes_sent / (rounds_closed + 1);
  return delay +
         8 * static_cast<double>(bytes) / static_cast<double>(link.bandwidth_bits_per_second);
}

std::string rounded_up_seconds(double seconds) {
  return std::to_string(static_cast<std::uint64_t>(std::ceil(seconds)));
}

/// The terms of a vote have timeouts of their own, whatever the deadline.
std::string vote_advice(const plan& run, std::uint64_t rounds_closed) {
  const double transfer = transfer_seconds(run, rounds_closed);
  if (!run.votes() || transfer <= as_seconds(run.options.coordination.wait)) return {};
  return "; for a vote on these emulated links, set coordination.wait: " +
         rounded_up_seconds(transfer) + "s";
}

std::string round_advice(const plan& run, std::uint64_t rounds_closed) {
  const auto& rounds = run.options.rounds;
  if (run.emulated_work || run.program || rounds.deadline.count() == 0) return {};
  const auto& faults = run.options.faults;
  const bool waits_for_work = run.work && run.home;
  const double slowest = faults.slow > 0 ? std::max(1.0, faults.slow_factor) : 1.0;
  const double work = waits_for_work ? 0 : as_seconds(faults.work) * slowest;
  const double round = work + sequential_messages(run) * transfer_seconds(run, rounds_closed);
  if (round < as_seconds(rounds.deadline)) return {};
  // Missing updates are requested again after a quarter of the deadline, which fills a slow link.
  return "; emulated work and transfers take up to " + rounded_up_seconds(round) +
         " s in a round, so set rounds.deadline: " + rounded_up_seconds(4 * round) + "s";
}

}  // namespace

std::string deadline_advice(const plan& run, std::uint64_t rounds_closed) {
  return round_advice(run, rounds_closed) + vote_advice(run, rounds_closed);
}

}  // namespace starling::actors
