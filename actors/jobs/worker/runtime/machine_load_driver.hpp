#pragma once

#include <filesystem>
#include <utility>

#include "actors/jobs/worker/worker_events.hpp"

namespace starling::actors {

/// Reads the load from Linux.
class load_meter {
 public:
  /// `root` is where /proc and /sys are looked for.
  explicit load_meter(std::filesystem::path root = "/") : root_(std::move(root)) {}

  machine_load operator()();

 private:
  double measure_cpu_percent();

  std::filesystem::path root_;
  double all_ticks_ = 0;
  double busy_ticks_ = 0;
  double cpu_percent_ = 0;
};

}  // namespace starling::actors
