#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

// Hosts with their own data know different ranges of the inputs. Each keeps its own beside the
// agreed model, so that all write the same model file, and it shows no host's extreme values.

namespace starling::optimizers {

inline constexpr const char* input_range_file = "input_range.json";

/// Removes the range from a model's metadata, and returns it as that file; empty if there is none.
std::string take_input_range(std::map<std::string, std::string>& metadata);

/// Adds the folder's range to metadata that has none. Returns what is wrong with the file.
std::optional<std::string> add_input_range(const std::filesystem::path& folder,
                                           std::map<std::string, std::string>& metadata);

}  // namespace starling::optimizers
