#include "actors/core/compatibility/table.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace starling::actors {

namespace {

/// How a message names a feature; none where it does not hold.
std::optional<std::string> name_if_held(const feature& one, const swarm_facts& facts) {
  if (one.holds != nullptr) {
    return one.holds(facts) ? std::optional(std::string(one.text)) : std::nullopt;
  }
  if (!facts.context.keys_set) return std::nullopt;
  constexpr std::string_view separator = ", ";
  std::string names;
  for (std::string_view rest = one.text; !rest.empty();) {
    const auto pattern = rest.substr(0, rest.find(separator));
    for (const auto& key : facts.context.keys_set(pattern)) {
      if (!names.empty()) names += separator;
      names += key;
    }
    rest.remove_prefix(std::min(rest.size(), pattern.size() + separator.size()));
  }
  return names.empty() ? std::nullopt : std::optional(std::move(names));
}

std::string warning_about(const conflict& one) {
  if (one.reason_names_setting) return one.reason;
  const bool several = one.setting.find(", ") != std::string::npos;
  return one.setting + (several ? " have" : " has") + " no effect with " + one.other + ": " +
         one.reason;
}

std::string rejection_about(const conflict& one) {
  const auto problem = one.reason_names_setting
                           ? one.reason
                           : one.setting + " does not work with " + one.other + ": " + one.reason;
  return problem + "\nhint: " + one.remedy;
}

}  // namespace

incompatible_settings::incompatible_settings(const conflict& found)
    : invalid_swarm(found.key, rejection_about(found)), found_(found) {}

std::vector<conflict> find_conflicts(std::span<const incompatibility> rows,
                                     const swarm_facts& facts) {
  std::vector<conflict> found;
  for (const auto& row : rows) {
    const auto other = name_if_held(row.other, facts);
    const auto setting = other ? name_if_held(row.setting, facts) : std::nullopt;
    if (!other || !setting) continue;
    conflict one{setting->substr(0, setting->find_first_of(":, ")), *setting, *other,
                 std::string(row.reason), std::string(row.remedy)};
    one.row = &row;
    if (row.refine == nullptr || row.refine(facts, one)) found.push_back(std::move(one));
  }
  return found;
}

void check_compatibility(const swarm_facts& facts) {
  const auto found = find_conflicts(rejected_combinations(), facts);
  if (!found.empty()) throw incompatible_settings(found.front());
}

std::vector<std::string> compatibility_warnings(const swarm_facts& facts) {
  attributions unused;
  return compatibility_warnings(facts, unused);
}

std::vector<std::string> compatibility_warnings(const swarm_facts& facts, attributions& causes) {
  std::vector<std::string> warnings;
  std::set<std::string> reported;
  for (const auto& one : find_conflicts(ineffective_combinations(), facts)) {
    if (reported.insert(one.setting).second)
      warnings.push_back(
          attributed(causes, {run_cause::ignored_setting, one.key}, warning_about(one)));
  }
  return warnings;
}

}  // namespace starling::actors
