#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace starling::actors {

/// Values of the swarm file by key, as they would follow `--set`.
using feature_settings = std::map<std::string, std::string>;

[[nodiscard]] std::vector<std::string> split_at(std::string_view text, std::string_view separator);

/// Joins lists such as "a=1; b=2". None where two of them give one key different values.
[[nodiscard]] std::optional<feature_settings> merge_settings(
    const std::vector<std::string_view>& lists);

}  // namespace starling::actors
