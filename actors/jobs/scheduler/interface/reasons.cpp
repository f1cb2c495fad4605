#include "actors/jobs/scheduler/interface/reasons.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "actors/jobs/scheduler/interface/scheduler_options.hpp"

namespace starling::actors {

namespace {

constexpr std::array<std::string_view, 5> job_phase_names{"awaiting_telemetry", "partial",
                                                          "completed", "failed", "cancelled"};
constexpr std::array<std::string_view, 6> job_wait_names{"no_workers",      "missing_capability",
                                                         "too_few_workers", "workers_busy",
                                                         "disagreement",    "shard_lost"};
constexpr std::array<std::string_view, 10> job_failure_names{
    "invalid", "trapped",      "out_of_instructions", "out_of_memory",     "out_of_time",
    "failed",  "workers_lost", "no_agreement",        "outputs_too_large", "expired"};

template <class Enum>
std::optional<Enum> job_enumerator_named(const auto& names, std::string_view name) {
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

std::string job_quantity(std::int64_t count, const std::string& unit) {
  return std::to_string(count) + ' ' + unit + (count == 1 ? "" : "s");
}

/// In the largest unit that states it exactly.
std::string job_duration_text(std::chrono::milliseconds time) {
  constexpr std::array<std::pair<std::int64_t, const char*>, 4> units{
      {{86'400'000, "day"}, {3'600'000, "hour"}, {60'000, "minute"}, {1000, "second"}}};
  for (const auto& [size, unit] : units) {
    if (time.count() % size == 0) return job_quantity(time.count() / size, unit);
  }
  return job_quantity(time.count(), "millisecond");
}

std::string missing_capability_sentence(const std::vector<std::string>& capabilities) {
  std::string list;
  for (const auto& one : capabilities) list += (list.empty() ? "'" : ", '") + one + "'";
  if (capabilities.size() > 1) return "no connected worker has all of the capabilities " + list;
  return "no connected worker has the capability " + list;
}

std::string wait_cause(const job_wait& wait) {
  switch (wait.kind) {
    case job_wait_kind::no_workers:
      return wait.excluded == 0 ? "no worker is connected" : "no trusted worker is connected";
    case job_wait_kind::missing_capability:
      return missing_capability_sentence(wait.capabilities);
    case job_wait_kind::too_few_workers:
      return "redundancy " + std::to_string(wait.redundancy) + " needs " +
             job_quantity(wait.redundancy, "worker") + " with different keys, and " +
             std::to_string(wait.workers) + " that can take the job " +
             (wait.workers == 1 ? "is" : "are") + " connected";
    case job_wait_kind::workers_busy:
      return "the workers that can take the job are busy";
    case job_wait_kind::disagreement:
      return "the results of a shard differ, and it needs another worker to decide";
    case job_wait_kind::shard_lost:
      return "a worker was lost while it ran a shard, which now needs another worker";
  }
  return {};
}

std::string shard_failure_cause(job_failure_kind kind) {
  switch (kind) {
    case job_failure_kind::invalid:
      return "could not start because the task is invalid";
    case job_failure_kind::trapped:
      return "stopped because the task trapped or crashed";
    case job_failure_kind::out_of_instructions:
      return "exceeded the job's instruction limit";
    case job_failure_kind::out_of_memory:
      return "exceeded the job's memory limit";
    case job_failure_kind::out_of_time:
      return "exceeded the job's time limit";
    case job_failure_kind::failed:
      return "failed on its worker";
    case job_failure_kind::workers_lost:
      return "was given up after " + std::to_string(shard_losses_max) +
             " workers were lost while they ran it";
    case job_failure_kind::no_agreement:
      return "has no result that a majority of its workers agrees on";
    case job_failure_kind::outputs_too_large:
      return "brought the job's outputs to more than " +
             std::to_string(job_outputs_bytes_max >> 20U) + " MiB";
    case job_failure_kind::expired:
      return "was taken by no worker in time";
  }
  return {};
}

}  // namespace

std::string_view to_string(job_phase phase) {
  return job_phase_names.at(static_cast<std::size_t>(phase));
}

std::string_view to_string(job_wait_kind kind) {
  return job_wait_names.at(static_cast<std::size_t>(kind));
}

std::string_view to_string(job_failure_kind kind) {
  return job_failure_names.at(static_cast<std::size_t>(kind));
}

std::optional<job_phase> job_phase_named(std::string_view name) {
  return job_enumerator_named<job_phase>(job_phase_names, name);
}

std::optional<job_failure_kind> job_failure_named(std::string_view name) {
  return job_enumerator_named<job_failure_kind>(job_failure_names, name);
}

std::string wait_sentence(const job_wait& wait) {
  if (wait.excluded == 0) return wait_cause(wait);
  return wait_cause(wait) + " (" + job_quantity(wait.excluded, "worker") +
         " excluded for wrong results)";
}

job_failure shard_failure(job_failure_kind kind, std::uint32_t shard) {
  return {kind, "shard " + std::to_string(shard) + ' ' + shard_failure_cause(kind)};
}

job_failure expiry_failure(std::chrono::milliseconds limit, const job_wait& wait) {
  return {job_failure_kind::expired,
          "the job expired after waiting " + job_duration_text(limit) + ": " + wait_sentence(wait)};
}

}  // namespace starling::actors
