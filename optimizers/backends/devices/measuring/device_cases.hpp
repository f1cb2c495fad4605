#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "optimizers/backends/devices/training/plan/product.hpp"

namespace starling::optimizers::devices {

/// Nodes that train one model.
struct swarm_case {
  std::string model;
  std::size_t nodes = 1;
  factor_precision factors = factor_precision::float32;

  bool operator==(const swarm_case&) const = default;
};

/// Updates that are only aggregated.
struct rules_case {
  std::size_t rows = 1;
  std::size_t columns = 1;

  bool operator==(const rules_case&) const = default;
};

using device_case = std::variant<swarm_case, rules_case>;

/// Reads `MODEL:NODES[:PRECISION]` or `rules:ROWS:COLUMNS`. Without a precision, it gives a case
/// for each that the model and the device have. Empty: the text is no case.
[[nodiscard]] std::vector<device_case> cases_in(std::string_view text, bool has_tensor_cores);

/// As `cases_in` reads it.
[[nodiscard]] std::string name_of(const device_case& one);

/// The texts of the cases that Starling has aims for.
[[nodiscard]] std::vector<std::string> usual_cases();

}  // namespace starling::optimizers::devices
