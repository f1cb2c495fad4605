#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "optimizers/backends/devices/measuring/measure_case.hpp"

namespace starling::optimizers::devices {

/// A figure for each kind of launch in a step, in their order, with the time of all of that kind.
[[nodiscard]] std::vector<device_figure> launch_figures(std::span<const launch_time> step);

constexpr std::size_t tiling_trials = 10;
/// What the `trial`-th attempt puts in the place of the `chosen` tiling.
[[nodiscard]] tiling trial_tiling(std::size_t trial, const product_shape& shape, tiling chosen);

/// A figure for each kind of product, with the times of its tilings. The first of `steps` has the
/// chosen tilings.
[[nodiscard]] std::vector<device_figure> tiling_figures(
    std::span<const std::vector<launch_time>> steps);

}  // namespace starling::optimizers::devices
