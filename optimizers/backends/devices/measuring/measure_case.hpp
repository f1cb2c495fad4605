#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "optimizers/backends/devices/measuring/device_cases.hpp"
#include "optimizers/backends/devices/measuring/stopwatch_driver.hpp"

namespace starling::optimizers::devices {

/// What is measured of a swarm. A `rules_case` is always checked and timed.
enum class measured_part : std::uint8_t {
  checks,    ///< Against the processor, and a node alone against that node in the batch.
  rounds,    ///< With the mean, and with the median.
  launches,  ///< Each launch of a step.
  tiles,     ///< The fastest of several tilings for each product.
};

struct device_figure {
  std::vector<std::pair<std::string, std::string>> labels;
  std::string unit;
  std::vector<double> values;  ///< One for each repetition.
  std::string limit_what{};    ///< What the figure is to be compared with; or empty.
  double limit = 0;
};

/// Gives each figure to `report` as soon as it is known.
///
/// Throws: std::runtime_error if a check or the device fails, or the device cannot run the case.
void measure_case(const std::shared_ptr<device>& on, const device_case& wanted,
                  const std::vector<measured_part>& parts, const timing& how,
                  const std::function<void(const device_figure&)>& report);

}  // namespace starling::optimizers::devices
