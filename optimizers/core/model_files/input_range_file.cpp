#include "optimizers/core/model_files/input_range_file.hpp"

#include <array>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <system_error>

#include <nlohmann/json.hpp>

#include "optimizers/core/data/whole_file.hpp"

namespace starling::optimizers {

namespace {

constexpr std::array range_keys{"input_min", "input_max"};

}  // namespace

std::string take_input_range(std::map<std::string, std::string>& metadata) {
  nlohmann::json range;
  for (const char* key : range_keys) {
    if (const auto entry = metadata.extract(key)) range[key] = entry.mapped();
  }
  return range.empty() ? std::string() : range.dump() + '\n';
}

std::optional<std::string> add_input_range(const std::filesystem::path& folder,
                                           std::map<std::string, std::string>& metadata) {
  constexpr std::uintmax_t bytes_max = std::uintmax_t{64} << 20U;
  const auto file = folder / input_range_file;
  std::error_code missing;
  const auto size = std::filesystem::file_size(file, missing);
  if (missing || metadata.contains(range_keys.front())) return std::nullopt;
  if (size > bytes_max) return file.string() + ": is larger than 64 MiB";
  const auto text = read_whole(file);
  if (!text) return text.error();
  const auto range = nlohmann::json::parse(*text, nullptr, false);
  for (const char* key : range_keys) {
    const auto bounds = range.find(key);
    if (bounds == range.end() || !bounds->is_string())
      return file.string() +
             ": is damaged (accepted: the texts input_min and input_max); delete it";
    metadata[key] = bounds->get<std::string>();
  }
  return std::nullopt;
}

}  // namespace starling::optimizers
