#pragma once

#include <fstream>
#include <string>

namespace starling::deploy {

/// What this machine can carry, as Linux tells it.
struct machine_load {
  double cpu_percent =
      0;               ///< Of all cores, since the measurement before; at first, since it booted.
  double free_mb = 0;  ///< Within the limit of its container.
  double load = 0;     ///< The load average of a minute.

  void measure() {
    std::ifstream("/proc/loadavg") >> load;
    std::string word;
    std::ifstream memory("/proc/meminfo");
    while (memory >> word && word != "MemAvailable:") {
    }
    if (memory >> free_mb) free_mb /= 1024;
    if (double most = 0, used = 0; std::ifstream("/sys/fs/cgroup/memory.max") >> most &&
                                   std::ifstream("/sys/fs/cgroup/memory.stat") >> word >> used) {
      free_mb = std::max(0.0, std::min(free_mb, (most - used) / (1 << 20)));
    }
    std::ifstream times("/proc/stat");
    times >> word;
    double all = 0, busy = 0, ticks = 0;
    for (int i = 0; i < 8 && times >> ticks; ++i) {
      all += ticks;
      if (i != 3 && i != 4) busy += ticks;  // idle, and waiting for the disk
    }
    if (all > all_)
      cpu_percent = std::max(0.0, std::min(100.0, 100 * (busy - busy_) / (all - all_)));
    all_ = all;
    busy_ = busy;
  }

 private:
  double all_ = 0;
  double busy_ = 0;
};

}  // namespace starling::deploy
