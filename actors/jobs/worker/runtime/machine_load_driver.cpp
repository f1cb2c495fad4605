#include "actors/jobs/worker/runtime/machine_load_driver.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include "optimizers/core/machine/control_group.hpp"

namespace starling::actors {

machine_load load_meter::operator()() {
  constexpr std::uint64_t kibibyte = 1024;
  machine_load measured{.cpu_percent = measure_cpu_percent()};
  std::ifstream(root_ / "proc/loadavg") >> measured.load;
  auto free_bytes =
      optimizers::labelled_number(root_ / "proc/meminfo", "MemAvailable:").value_or(0) * kibibyte;
  if (const auto left = optimizers::cgroup_memory_left(0, root_))
    free_bytes = std::min(free_bytes, *left);
  measured.free_mb = static_cast<double>(free_bytes) / (kibibyte * kibibyte);
  return measured;
}

double load_meter::measure_cpu_percent() {
  constexpr int columns = 8;  // those that follow count guests again
  constexpr int idle_column = 3;
  constexpr int disk_wait_column = 4;
  std::ifstream times(root_ / "proc/stat");
  std::string label;
  times >> label;
  double all = 0;
  double busy = 0;
  double ticks = 0;
  for (int column = 0; column < columns && times >> ticks; ++column) {
    all += ticks;
    if (column != idle_column && column != disk_wait_column) busy += ticks;
  }
  if (all > all_ticks_)
    cpu_percent_ = std::clamp(100 * (busy - busy_ticks_) / (all - all_ticks_), 0.0, 100.0);
  all_ticks_ = all;
  busy_ticks_ = busy;
  return cpu_percent_;
}

}  // namespace starling::actors
