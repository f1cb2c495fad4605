#include "actors/core/identity/setting_lines.hpp"

#include <algorithm>
#include <span>

#include "messages/text/printable.hpp"
#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t setting_bytes_max = 64;

std::string setting_value(const setting_map& settings, const std::string& key) {
  const auto found = settings.find(key);
  return found == settings.end() ? "the default" : found->second;
}

}  // namespace

std::string to_lines(const setting_map& settings) {
  std::string text;
  for (const auto& [key, value] : settings) {
    messages::content_hash hash;
    hash.add(std::as_bytes(std::span(value)));
    const bool plain = value.size() < setting_bytes_max && value.find('\n') == std::string::npos &&
                       messages::printable(value) == value;
    text.append(key)
        .append(": ")
        .append(plain ? value : "hash " + hash.hex().substr(0, 16))
        .append("\n");
  }
  return text;
}

setting_map settings_in(std::string_view lines) {
  constexpr std::size_t settings_max = 1024;
  setting_map settings;
  while (!lines.empty() && settings.size() < settings_max) {
    const auto line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(line.size() + 1, lines.size()));
    const auto colon = line.find(": ");
    if (colon <= setting_bytes_max)
      settings.emplace(line.substr(0, colon), line.substr(colon + 2, setting_bytes_max));
  }
  return settings;
}

std::vector<std::string> differing_keys(const setting_map& here, const setting_map& there) {
  auto both = here;
  both.insert(there.begin(), there.end());
  std::vector<std::string> keys;
  for (const auto& entry : both) {
    if (setting_value(here, entry.first) != setting_value(there, entry.first))
      keys.push_back(entry.first);
  }
  return keys;
}

std::string describe_differences(const std::vector<std::string>& keys, const setting_map& here,
                                 const setting_map& there, std::string_view where) {
  constexpr std::size_t shown_max = 6;
  std::string text;
  for (const auto& key : std::span(keys).first(std::min(keys.size(), shown_max))) {
    text.append(text.empty() ? "" : ", ")
        .append(key)
        .append(" (")
        .append(setting_value(here, key))
        .append(" here, ")
        .append(setting_value(there, key))
        .append(" ")
        .append(where)
        .append(")");
  }
  if (keys.size() > shown_max) text += " and " + std::to_string(keys.size() - shown_max) + " more";
  return messages::printable(text);
}

}  // namespace starling::actors
