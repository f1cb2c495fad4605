#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace starling::actors {

/// Values by key. A key that holds its default is left out.
using setting_map = std::map<std::string, std::string>;

/// One line "KEY: VALUE" for each. A long value is replaced by its hash.
std::string to_lines(const setting_map& settings);
/// Any text gives a map; lines of another form are skipped.
setting_map settings_in(std::string_view lines);

std::vector<std::string> differing_keys(const setting_map& here, const setting_map& there);
/// "aggregation.rule (median here, the default there)", for the first few of `keys`.
std::string describe_differences(const std::vector<std::string>& keys, const setting_map& here,
                                 const setting_map& there, std::string_view where = "there");

}  // namespace starling::actors
