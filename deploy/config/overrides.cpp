#include "deploy/config/overrides.hpp"

#include <algorithm>
#include <array>

#include "deploy/config/key.hpp"
#include "deploy/config/suggestions/nearest.hpp"

namespace starling::deploy {
namespace {

constexpr std::string_view prefix = "STARLING_";

/// Variables of the build and the tests, which begin like a section or resemble a key.
constexpr std::array<std::string_view, 11> unrelated{
    "STARLING_FAIL_ACTOR",   // a planted fault
    "STARLING_INTERPRETER",  // from the `starling` command of the Python package
    "STARLING_ENVIRONMENT",  // a common name for "staging" or "production"
    "STARLING_DATA",         // `starling node --data`
    "STARLING_PROGRAM",     "STARLING_TEST_DATA",  "STARLING_SHELLS",    "STARLING_TESTS",
    "STARLING_EXAMPLES",    "STARLING_SOURCE_DIR", "STARLING_BINARY_DIR"};

/// Kubernetes tells each pod of the services beside it, Docker of linked containers: a service
/// called starling-hosts sets STARLING_HOSTS_SERVICE_HOST, STARLING_HOSTS_PORT=tcp://10.0.0.7:7600
/// and STARLING_HOSTS_PORT_7600_TCP_ADDR.
bool is_of_a_service(std::string_view name, std::string_view value) {
  const auto has = [&](std::string_view part) { return name.find(part) != name.npos; };
  if (name.ends_with("_SERVICE_HOST") || has("_SERVICE_PORT")) return true;
  if (has("_PORT_") && (has("_TCP") || has("_UDP") || has("_SCTP"))) return true;
  return name.ends_with("_PORT") && value.find("://") != value.npos;
}

bool begins_as_section(std::string_view name) {
  return std::ranges::any_of(sections(), [&](const section& s) {
    const std::string beginning = environment_name(s.path);
    return name == beginning || name.starts_with(beginning + '_');
  });
}

const key* key_of_variable(std::string_view name) {
  const auto found =
      std::ranges::find_if(keys(), [&](const key& k) { return environment_name(k.path) == name; });
  return found == keys().end() ? nullptr : &*found;
}

std::string nearest_variable(std::string_view name) {
  std::vector<std::string> names;
  for (const key& one : keys()) names.push_back(environment_name(one.path));
  return nearest(name, names);
}

/// The variables of the section that the name begins with.
std::string accepted_variables(std::string_view name) {
  std::vector<std::string> names;
  for (const key& one : keys()) {
    const std::string top = one.path.substr(0, one.path.find('.'));
    if (name.starts_with(environment_name(top)) && !one.is_retired)
      names.push_back(environment_name(one.path));
  }
  return listed(names);
}

config_error unknown_variable(std::string_view name, const std::string& near) {
  return {std::string(name),
          0,
          0,
          "",
          "stands for no key of the swarm file" +
              (near.empty() ? std::string() : "; did you mean " + near + '?'),
          accepted_variables(name)};
}

}  // namespace

std::string environment_name(std::string_view key) {
  std::string name(prefix);
  for (const char c : key) {
    const bool lower = c >= 'a' && c <= 'z';
    name += c == '.' ? '_' : lower ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return name;
}

messages::result<std::vector<override_value>, config_error> environment_overrides(
    const char* const* environment) {
  std::vector<override_value> all;
  for (; environment != nullptr && *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    const std::string_view name = entry.substr(0, entry.find('='));
    if (!name.starts_with(prefix) || name.size() == entry.size()) continue;
    if (std::ranges::find(unrelated, name) != unrelated.end()) continue;
    if (is_of_a_service(name, entry.substr(name.size() + 1))) continue;
    if (const key* known = key_of_variable(name)) {
      all.push_back({known->path, std::string(entry.substr(name.size() + 1)), std::string(name),
                     override_value::rank::environment});
      continue;
    }
    const std::string near = nearest_variable(name);
    if (!near.empty() || begins_as_section(name)) {
      return messages::failure{unknown_variable(name, near)};
    }
  }
  std::ranges::sort(all, {}, &override_value::key);
  return all;
}

std::vector<std::string> override_words() {
  std::vector<std::string> all;
  for (const key& one : keys()) {
    if (one.is_retired) continue;
    const bool takes_words = one.chooses() || one.type == "switch" || one.type == "word";
    std::string_view words = takes_words ? std::string_view(one.accepted) : "";
    do {
      // Some differ by kind: "pso: constriction, inertia; ant_colony: ant_system".
      const std::size_t comma = std::min(words.find_first_of(",;"), words.size());
      const std::string_view word = words.substr(0, comma);
      const std::size_t kind = word.find(": ");
      all.push_back(one.path + '=' + std::string(word.substr(kind == word.npos ? 0 : kind + 2)));
      words.remove_prefix(std::min(comma + 2, words.size()));
    } while (!words.empty());
  }
  return all;
}

messages::result<override_value, config_error> parse_set(std::string_view key_and_value) {
  const std::size_t equals = key_and_value.find('=');
  if (equals == std::string_view::npos || equals == 0) {
    return messages::failure{config_error{"--set " + std::string(key_and_value), 0, 0, "",
                                          "names no value", "KEY=VALUE, as in rounds.max=40"}};
  }
  const std::string key(key_and_value.substr(0, equals));
  return override_value{key, std::string(key_and_value.substr(equals + 1)), "--set " + key,
                        override_value::rank::flag};
}

}  // namespace starling::deploy
