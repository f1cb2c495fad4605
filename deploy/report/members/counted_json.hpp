#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "actors/core/reports/run_result.hpp"

namespace starling::deploy {

/// The members "counted_rounds_each" and "counted" of a JSON object, a line per node, each behind a
/// comma; nothing where nobody counted. Parts of an equal share have four digits after the point.
std::string counted_members(const counted_run& counted);

/// Reads them from the object that holds them. Returns a complaint: the key and what it must be.
std::optional<std::string> read_counted(const nlohmann::json& object, counted_run& out);

}  // namespace starling::deploy
