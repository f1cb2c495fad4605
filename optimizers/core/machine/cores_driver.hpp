#pragma once

#include <algorithm>
#include <cstddef>
#include <thread>

#include <sched.h>

#include "optimizers/core/machine/control_group.hpp"

namespace starling::optimizers {

/// The cores that this process may run on, but no more than its CPU quota pays for; at least 1.
inline std::size_t usable_cores() {
  std::size_t visible = std::max(1U, std::thread::hardware_concurrency());
  if (cpu_set_t allowed; ::sched_getaffinity(0, sizeof allowed, &allowed) == 0)
    visible = static_cast<std::size_t>(std::max(1, CPU_COUNT(&allowed)));
  return std::min<std::size_t>(visible, cgroup_cores().value_or(visible));
}

}  // namespace starling::optimizers
