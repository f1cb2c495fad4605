#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace starling::actors {

/// How much work a machine can take, relative to others.
constexpr double worker_weight(double free_mb, double cpu_percent) {
  return free_mb / (cpu_percent + 1);
}

/// Divides items among workers: one each, and the rest in proportion to weight, to within one.
///
/// With fewer items than workers, the first workers get one each and the others are left out. If
/// all weights are 0, they count as equal.
[[nodiscard]] std::vector<std::uint64_t> divide_by_weight(std::uint64_t items,
                                                          std::span<const double> weights);

}  // namespace starling::actors
