#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "actors/core/identity/agreement_message.hpp"
#include "actors/core/plan/plan.hpp"

// Release 0.5.0 gave a file without an edition other defaults between hosts. A host that joins such
// a run takes them too: docs/protocols/agreement.md, "The rule for enough hosts".

namespace starling::actors {

inline constexpr std::string_view rule_key = "hosts.continue_with";
inline constexpr std::string_view agreed_model_key = "hosts.agree_on_model";

/// Whether release 0.5.0 gave the same file or program the present defaults of `hosts`. It gave
/// none to a split model, or to a section that was given as a struct.
inline bool had_present_defaults(const swarm_options& options) {
  if (options.split.enabled()) return false;
  const auto& defaults = options.defaults;
  const auto is_hosts = [](const std::string& name) { return name.empty() || name == "hosts"; };
  return defaults.set == default_set::edition_2 ||
         (defaults.named_edition == 2 && std::ranges::none_of(defaults.stated_sections, is_hosts));
}

/// Whether the key has a default that release 0.5.0 did not give it.
inline bool has_new_default(const swarm_options& options, std::string_view key) {
  return !had_present_defaults(options) &&
         std::ranges::count(options.defaults.applied, key, &applied_default::key) > 0;
}

inline bool has_earlier_defaults(const plan& run) {
  const auto set = run.options.defaults.set;
  return set == default_set::stored ||
         (set == default_set::edition_2 && run.options.split.enabled()) ||
         (run.presence && run.presence->has_earlier_defaults);
}

/// Whether the run has given up its default for the key, beside a host with the earlier ones.
inline bool gives_up_default(const plan& run, std::string_view key) {
  return has_earlier_defaults(run) && has_new_default(run.options, key);
}

/// The rule in force. It can change from true to false while hosts connect.
inline bool needs_majority(const plan& run) {
  return run.options.hosts.needs_majority() && !gives_up_default(run, rule_key);
}

/// Likewise, whether the hosts agree on a final model.
inline bool agrees_on_model(const plan& run) {
  return run.options.hosts.agree_on_model && !gives_up_default(run, agreed_model_key);
}

/// The settings behind the run id, which has the number of nodes only with `host_rule::quorum`.
inline const std::string& settings_of_run(const plan& run) {
  const auto& terms = *run.agreement;
  return gives_up_default(run, rule_key) ? terms.quorum_settings : terms.settings;
}

}  // namespace starling::actors
