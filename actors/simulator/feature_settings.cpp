#include "actors/simulator/feature_settings.hpp"

#include <algorithm>

namespace starling::actors {

std::vector<std::string> split_at(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    parts.emplace_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(text.size(), parts.back().size() + separator.size()));
  }
  return parts;
}

std::optional<feature_settings> merge_settings(const std::vector<std::string_view>& lists) {
  feature_settings all;
  for (const auto list : lists) {
    for (const auto& one : split_at(list, "; ")) {
      const auto value = one.substr(one.find('=') + 1);
      if (all.emplace(one.substr(0, one.find('=')), value).first->second != value) return {};
    }
  }
  return all;
}

}  // namespace starling::actors
