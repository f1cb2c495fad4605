#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/jobs/scheduler/interface/effects.hpp"
#include "actors/jobs/store/job_store_driver.hpp"

namespace starling::actors {

/// The jobs that the store has as unfinished, and the parts of their inputs that workers may fetch.
/// Tasks and inputs are read from the store, except for small ones of new jobs. Members throw the
/// store's job_error.
class open_jobs {
 public:
  /// Of all tasks and inputs that are kept in memory.
  static constexpr std::size_t cached_bytes_max = 16 << 20;

  explicit open_jobs(job_store& store) : store_(store) {}

  /// Returns what the scheduler needs to know. `what` is the job that `row.task` describes.
  job_record add(const job_row& row, const job& what);
  /// Adds all that the store has, after a start.
  scheduler_snapshot restore();
  void erase(const std::string& id);
  [[nodiscard]] std::optional<job_number> find(const std::string& id) const;

  /// The order's job must be open, here and in `input`.
  [[nodiscard]] messages::shard_assignment assignment(const shard_order& order);
  [[nodiscard]] std::string input(const shard_order& order) const;
  /// A part of an input that an assignment has named, or stored content.
  [[nodiscard]] std::optional<std::string> content(const std::string& hash) const;

  /// Notes the files that a command has written: they are kept as long as the job is.
  void set_output_files(const std::string& id, std::vector<std::string> hashes);
  /// Writes that, inside the transaction that finishes the job.
  void keep_output_files(const std::string& id);

 private:
  using byte_range = std::pair<std::uint64_t, std::uint64_t>;  ///< Offset and size.

  struct cached_job {
    std::string task;
    std::string input;
  };
  struct entry {
    job_number number;
    std::string input_hash;
    std::uint64_t input_bytes = 0;
    std::optional<cached_job> cached{};
    std::map<byte_range, std::string> slice_hashes{};
    std::vector<std::string> output_files{};
  };

  std::string slice_hash(const shard_order& order);

  job_store& store_;
  std::map<std::string, entry> jobs_;
  std::size_t cached_bytes_ = 0;
  /// By hash and job, because jobs may have equal slices.
  std::map<std::pair<std::string, std::string>, byte_range> slices_;
};

}  // namespace starling::actors
