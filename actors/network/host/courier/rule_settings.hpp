#pragma once

#include <string>

#include "actors/core/identity/host_defaults.hpp"
#include "actors/core/identity/setting_lines.hpp"
#include "actors/network/membership/host_quorum.hpp"

namespace starling::actors {

/// Among the announced settings: "majority", "quorum", or "default", which is a majority that gives
/// way to earlier defaults. A host of release 0.5.0 has no such line.
inline constexpr const char* rule_setting = "continue with";
/// Likewise, if the host's run has the earlier defaults.
inline constexpr const char* earlier_defaults_setting = "earlier defaults";
/// With secure aggregation: whether the sums carry weights, "yes" or "no". It is "open" before the
/// run. A host of release 0.5.0 has no such line.
inline constexpr const char* weighted_sums_setting = "weighted sums";

/// Whether a host that has announced `theirs` cannot take part in sums that carry weights.
inline bool shows_unweighted_sums(const setting_map& theirs) {
  const auto said = theirs.find(weighted_sums_setting);
  return said == theirs.end() || said->second == "no";
}

/// What a host says of its rule for enough hosts, and of its secure sums.
inline setting_map rule_settings(const plan& run) {
  const char* rule = has_new_default(run.options, rule_key) ? "default" : "majority";
  setting_map lines{{rule_setting, needs_majority(run) ? rule : "quorum"}};
  if (has_earlier_defaults(run)) lines[earlier_defaults_setting] = "yes";
  if (!run.options.secure_aggregation.enabled) return lines;
  const bool is_weighted = run.weighted_sums && !run.presence->has_unweighted_sums;
  lines[weighted_sums_setting] = is_weighted ? "yes" : run.buckets ? "no" : "open";
  return lines;
}

/// Whether a host that has announced `theirs` runs the same file with the earlier defaults.
inline bool shows_earlier_defaults(const swarm_options& own, const setting_map& theirs) {
  if (theirs.contains(rule_setting)) return theirs.contains(earlier_defaults_setting);
  // Only a host that needs a majority has these, so its file names edition 2 or the rule.
  const bool shows_majority = theirs.contains(host_list_setting) || theirs.contains("hosts.sparse");
  return !had_present_defaults(own) && !(shows_majority && has_new_default(own, rule_key));
}

/// Names the two rules, if they still differ once a default has given way; else it is empty.
inline std::string rule_difference(const plan& run, const setting_map& theirs) {
  const auto said = theirs.find(rule_setting);
  if (said == theirs.end()) return {};
  const bool is_default = said->second == "default";
  const bool there = is_default ? !has_earlier_defaults(run) : said->second == "majority";
  const bool gives_way =
      has_new_default(run.options, rule_key) && theirs.contains(earlier_defaults_setting);
  const bool here = needs_majority(run) && !gives_way;
  if (here == there) return {};
  return std::string(rule_key) +
         (here ? " (majority here, quorum there)" : " (quorum here, majority there)");
}

}  // namespace starling::actors
