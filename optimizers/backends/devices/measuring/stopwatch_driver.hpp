#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "optimizers/backends/devices/runtime/device.hpp"

namespace starling::optimizers::devices {

struct timing {
  std::size_t repetitions = 5;
  /// A repetition makes as many calls as take this long, and one at least.
  std::chrono::duration<double> each = std::chrono::milliseconds(40);
};

/// Milliseconds of one call, for each repetition, until the device has finished. Two calls come
/// before, which may compile and allocate.
[[nodiscard]] std::vector<double> milliseconds_of(device& on, const timing& how,
                                                  const std::function<void()>& call);

struct launch_time {
  launch what;
  double milliseconds = 0;
};

/// Passes each call on to another device, and can time the launches of a recording.
class profiling_device : public device {
 public:
  /// Times each launch of the second replay that `work` makes, since in the first step all nodes
  /// read the same parameters. A launch is repeated for that, so the results of `work` are wrong.
  [[nodiscard]] virtual std::vector<launch_time> profile(const std::function<void()>& work) = 0;
};

[[nodiscard]] std::shared_ptr<profiling_device> with_profiling(std::shared_ptr<device> inner);

}  // namespace starling::optimizers::devices
