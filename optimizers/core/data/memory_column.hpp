#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

namespace starling::optimizers {

/// A column that is already in memory. It has numbers (NaN is missing) or texts, not both.
struct memory_column {
  std::string name;
  std::vector<double> numbers{};
  std::vector<std::string> texts{};
  /// Instead of `numbers`: the caller's own, which are not copied. `owner` keeps them alive.
  std::span<const double> borrowed{};
  std::shared_ptr<const void> owner{};
};

}  // namespace starling::optimizers
