#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/jobs/scheduler/interface/records.hpp"

// Why a job waits or has failed: a name for programs and a sentence for people. Sentences start in
// lower case and have no full stop, so that they can follow a colon.

namespace starling::actors {

enum class job_wait_kind : std::uint8_t {
  no_workers,
  missing_capability,
  too_few_workers,  ///< Fewer than the redundancy.
  workers_busy,
  disagreement,  ///< The results differ, and every capable worker has had its turn.
  shard_lost,    ///< Every capable worker has lost the shard or has answered.
};

struct job_wait {
  job_wait_kind kind = job_wait_kind::no_workers;
  /// Those that no worker has; or all that the job needs, if no worker has them together.
  std::vector<std::string> capabilities{};
  std::uint32_t redundancy = 0;  ///< With `workers`, for `too_few_workers`.
  std::uint32_t workers = 0;     ///< Capable ones with different keys.
  std::uint32_t excluded = 0;  ///< Connected workers that get no work because of their reputation.
  bool operator==(const job_wait&) const = default;
};

/// The first six are what workers report.
enum class job_failure_kind : std::uint8_t {
  invalid,
  trapped,
  out_of_instructions,
  out_of_memory,
  out_of_time,
  failed,
  workers_lost,
  no_agreement,
  outputs_too_large,
  expired,
};

struct job_failure {
  job_failure_kind kind = job_failure_kind::failed;
  std::string message{};  ///< One sentence.
  bool operator==(const job_failure&) const = default;
};

[[nodiscard]] std::string_view to_string(job_phase phase);
[[nodiscard]] std::string_view to_string(job_wait_kind kind);
[[nodiscard]] std::string_view to_string(job_failure_kind kind);
[[nodiscard]] std::optional<job_phase> job_phase_named(std::string_view name);
/// Also reads the verdict of a shard that has failed.
[[nodiscard]] std::optional<job_failure_kind> job_failure_named(std::string_view name);

[[nodiscard]] std::string wait_sentence(const job_wait& wait);
/// The failure of a job whose shard has this verdict. The worker's own text is the shard's output.
[[nodiscard]] job_failure shard_failure(job_failure_kind kind, std::uint32_t shard);
[[nodiscard]] job_failure expiry_failure(std::chrono::milliseconds limit, const job_wait& wait);

}  // namespace starling::actors
