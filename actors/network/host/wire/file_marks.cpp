#include "actors/network/host/wire/file_marks.hpp"

#include "messages/types/content_hash.hpp"

namespace starling::actors {

namespace {

constexpr std::string_view prefix = "file.";
constexpr std::string_view start_prefix = "start.";
constexpr std::size_t digits = 8;

/// "model" of "file.model.1f3a09bc"; empty for another capability.
std::string_view section_of(std::string_view mark) {
  if (!mark.starts_with(prefix) || mark.size() <= prefix.size() + digits + 1) return {};
  return mark.substr(prefix.size(), mark.size() - prefix.size() - digits - 1);
}

std::string short_hash(std::string_view values) {
  messages::content_hash hash;
  hash.add(std::as_bytes(std::span(values)));
  return hash.hex().substr(0, digits);
}

}  // namespace

std::string file_mark(std::string_view section, std::string_view values) {
  return std::string(prefix) + std::string(section) + '.' + short_hash(values);
}

std::string differing_sections(std::span<const std::string> own,
                               std::span<const std::string> theirs) {
  std::string all;
  for (const std::string& mine : own) {
    const auto section = section_of(mine);
    if (section.empty()) continue;
    for (const std::string& other : theirs) {
      if (section_of(other) != section || other == mine) continue;
      all += (all.empty() ? "" : ", ") + std::string(section);
    }
  }
  return all;
}

std::string start_mark(std::string_view fingerprint) {
  return std::string(start_prefix) + short_hash(fingerprint);
}

}  // namespace starling::actors
