#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace starling::actors {

inline constexpr std::uint64_t simulated_jobs_max = 1'000'000;  ///< Also of each kind of fault.
inline constexpr std::uint64_t simulated_workers_max = 1000;
inline constexpr std::uint64_t simulated_bits_per_second_min = 100'000;
inline constexpr double simulated_loss_max = 0.5;

struct job_simulation_options {
  std::uint64_t jobs = 200;
  std::uint64_t workers = 10;
  /// Of the workers. They collude: all lie about the same shards, with the same wrong output.
  std::uint64_t liars = 0;
  double lie_rate = 0.02;  ///< Share of shards. Liars who lie more often are soon excluded.
  std::uint64_t redundancy = 1;
  /// 0: each job is a sum over one to eight numbers. Else: a hash of an input of this size.
  std::uint64_t input_bytes = 0;

  double loss = 0;  ///< Probability that a frame is lost; also that it is repeated, and overtaken.
  std::uint64_t bits_per_second = 0;  ///< Of each link; 0: unlimited.
  std::uint64_t crashes = 0;          ///< Of workers, which come back with their keys.
  std::uint64_t disconnects = 0;      ///< Broken connections of workers that go on running.
  std::uint64_t restarts = 0;         ///< Crashes of the server.
  std::uint64_t seed = 0;
};

/// What is wrong with the options, as a sentence; empty if they are valid.
[[nodiscard]] std::string check_options(const job_simulation_options& options);

struct job_simulation_result {
  std::uint64_t right = 0;   ///< Jobs with the right result, in which every item counts once.
  std::uint64_t wrong = 0;   ///< Completed jobs with any other result.
  std::uint64_t failed = 0;  ///< Jobs that failed, vanished or never finished.
  std::string first_problem{};

  std::uint64_t shards = 0;      ///< Of completed jobs.
  std::uint64_t executions = 0;  ///< Times that a worker began a shard.
  std::uint64_t lies = 0;
  std::uint64_t workers_excluded = 0;
  std::uint64_t crashes = 0;  ///< This and the next two count the faults that took place.
  std::uint64_t disconnects = 0;
  std::uint64_t restarts = 0;
  std::chrono::microseconds time{};  ///< Virtual.
  std::string trace{};  ///< A hash of every execution, fault and sealed result, with its time.
};

}  // namespace starling::actors
