#pragma once

#include <map>
#include <nlohmann/json.hpp>
#include <string>

namespace starling::actors {

/// The `plug_ins::fingerprints` in a script's answer. What is not a short name with a text is left
/// out, and so is a name without a space, which other hosts would take for a key of the swarm file.
inline std::map<std::string, std::string> fingerprints_in(const nlohmann::json& answer) {
  constexpr std::size_t fingerprints_max = 512;
  constexpr std::size_t name_bytes_max = 64;
  std::map<std::string, std::string> found;
  const auto given = answer.value("fingerprints", nlohmann::json::object());
  for (const auto& [name, value] : given.items()) {
    if (found.size() < fingerprints_max && value.is_string() && name.size() <= name_bytes_max &&
        name.find(' ') != name.npos && name.find_first_of(":\n") == name.npos)
      found[name] = value.get<std::string>();
  }
  return found;
}

}  // namespace starling::actors
