#pragma once

#include "actors/federation/format/run_messages.hpp"

namespace starling::actors::federation {

/// What one person may use. A list that is absent narrows nothing.
struct personal_limits {
  std::optional<names> datasets;
  std::optional<names> allow;

  bool operator==(const personal_limits&) const = default;
};

/// What a site lets one project do. The defaults deny every run.
struct project_grant {
  names datasets;
  names allow;
  bool automatic = false;
  bool automatic_members = true;
  double epsilon = 0;   ///< The most that the epsilons of its runs may add up to; 0: no share.
  std::string until{};  ///< The site's own last day for it.
  std::map<std::string, personal_limits> people{};
  names researchers{};  ///< Only of the project without a name, which the roster does not know.

  bool operator==(const project_grant&) const = default;
};

/// By project. Plans without one have the empty name.
using site_grants = std::map<std::string, project_grant>;

/// Whether a list of `policy.allow` covers the plan's kind.
[[nodiscard]] bool allows(const names& allow, const run_plan& plan);

/// Decides by project, person, data set and kind of run. Rejects with the researcher's reason.
project_grant require_granted(const run_plan& plan, const site_grants& grants,
                              const roster& members);
/// The earlier of the authority's and the site's last day for the project; empty: it has none.
[[nodiscard]] std::string last_day_of(const std::string& project_name, const site_grants& grants,
                                      const roster& members);

}  // namespace starling::actors::federation
