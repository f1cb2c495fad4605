#include "optimizers/core/data/query_database.hpp"

#include <algorithm>
#include <cctype>

namespace starling::optimizers {

std::optional<query_parts> split_query(std::string text) {
  std::ranges::replace(text, '\r', '\n');
  constexpr std::string_view key = "database:";
  const auto end = std::min(text.find('\n', text.find("--")), text.size());
  const auto start = text.find_first_not_of("- \t\n");
  const auto in_lower_case = [](unsigned char c) { return static_cast<char>(std::tolower(c)); };
  if (start >= end || !std::ranges::equal(text.substr(start, key.size()), key, {}, in_lower_case))
    return std::nullopt;
  auto address = text.substr(start + key.size(), end - start - key.size());
  address.erase(0, address.find_first_not_of(" \t"));
  address.erase(address.find_last_not_of(" \t") + 1);
  return query_parts{std::move(address), text.substr(end)};
}

}  // namespace starling::optimizers
