#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "actors/jobs/format/job_error.hpp"
#include "actors/jobs/scheduler/interface/reasons.hpp"

// Rows of the job store. `fields` lists the columns in the order of the query. Times are
// milliseconds since 1970.

namespace starling::actors {

/// Throws: job_error (failed) for a name that no phase has.
inline void from_name(std::string_view name, job_phase& into) {
  const auto phase = job_phase_named(name);
  if (!phase) throw job_error(job_fault::failed, "the job store has a job of an unknown status");
  into = *phase;
}

constexpr bool is_finished(job_phase phase) {
  return phase != job_phase::awaiting_telemetry && phase != job_phase::partial;
}

/// Why a job waits or has failed; both are empty otherwise.
struct job_reason {
  std::string code{};
  std::string sentence{};

  static auto fields(auto& self) { return std::tie(self.code, self.sentence); }
};

struct job_row {
  std::int64_t number = 0;
  std::string id{};
  std::string task{};  ///< Canonical JSON text.
  std::uint64_t items = 0;
  std::uint64_t item_bytes = 0;
  job_phase phase = job_phase::awaiting_telemetry;
  std::int64_t created = 0;
  std::int64_t waited_ms = 0;
  job_reason reason{};

  static auto fields(auto& self) {
    return std::tie(self.number, self.id, self.task, self.items, self.item_bytes, self.phase,
                    self.created, self.waited_ms, self.reason);
  }
};

struct shard_row {
  std::uint32_t shard = 0;
  std::uint64_t first = 0;
  std::uint64_t items = 0;
  std::string verdict{};  ///< See `shard_record::verdict`.

  static auto fields(auto& self) {
    return std::tie(self.shard, self.first, self.items, self.verdict);
  }
};

/// A result that agrees with its shard's verdict.
struct result_row {
  std::uint32_t shard = 0;
  std::string worker{};
  std::string receipt{};
  std::string output{};

  static auto fields(auto& self) {
    return std::tie(self.shard, self.worker, self.receipt, self.output);
  }
};

/// A job with its results.
struct job_report {
  job_row job{};
  std::vector<shard_row> shards{};
  std::vector<result_row> results{};  ///< By shard. Only the last of a shard has the output.

  [[nodiscard]] job_phase status() const { return job.phase; }
  [[nodiscard]] std::uint64_t output_bytes() const {
    std::uint64_t total = 0;
    for (const auto& result : results) total += result.output.size();
    return total;
  }
};

/// A line of the list of jobs.
struct job_summary {
  std::string id{};
  job_phase phase = job_phase::awaiting_telemetry;
  std::uint64_t items = 0;
  std::uint64_t items_done = 0;
  std::int64_t created = 0;
  std::int64_t duration_ms = 0;  ///< Until it finished, or until now.
  std::string kind{};            ///< A command's first word, a native task's name, or "wasm".
  job_reason reason{};

  static auto fields(auto& self) {
    return std::tie(self.id, self.phase, self.items, self.items_done, self.created,
                    self.duration_ms, self.kind, self.reason);
  }
};

}  // namespace starling::actors
