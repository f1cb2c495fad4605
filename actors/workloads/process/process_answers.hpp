#pragma once

#include <optional>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "optimizers/external_member.hpp"

// What a program's answers mean; see docs/guides/own-process.md. Any JSON object may be given.

namespace starling::actors {

/// None without a valid number of examples, or where "sums" does not hold arrays.
std::optional<optimizers::measurement> measurement_in(const nlohmann::json& said);

/// Empty unless the blocks cover exactly `dimension` parameters.
std::vector<optimizers::parameter_block> layout_in_answer(const nlohmann::json& said,
                                                          std::size_t dimension);

}  // namespace starling::actors
