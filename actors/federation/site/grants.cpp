#include "actors/federation/site/grants.hpp"

#include <algorithm>

namespace starling::actors::federation {

namespace {

std::string lack_of_right(run_kind kind) {
  const std::string right(traits_of(kind).right);
  return kind == run_kind::check ? "neither statistics nor training is in " : right + " is not in ";
}

void require_within(const run_plan& plan, const personal_limits& limits, const std::string& key) {
  require(!limits.allow || allows(*limits.allow, plan), lack_of_right(plan.kind) + key + ".allow");
  require(!limits.datasets || std::ranges::count(*limits.datasets, plan.dataset) > 0,
          "it has no data set " + plan.dataset +
              (key == "policy" ? " for runs without a project" : " in " + key + ".datasets"));
}

}  // namespace

bool allows(const names& allow, const run_plan& plan) {
  const auto& traits = traits_of(plan.kind);
  return std::ranges::any_of(allow, [&](const std::string& word) {
    return word == traits.right || (!word.empty() && word == traits.other_right);
  });
}

project_grant require_granted(const run_plan& plan, const site_grants& grants,
                              const roster& members) {
  require(grants.contains(plan.project), plan.project + " is not in policy.projects");
  const auto& grant = grants.at(plan.project);
  if (plan.project.empty()) {
    require(std::ranges::count(grant.researchers, plan.researcher) > 0,
            plan.researcher + " is not in policy.researchers" +
                (grants.size() > 1 ? "; name a project with --project" : ""));
  } else {
    members.require_project(plan.project, plan.researcher);
  }
  const auto key = plan.project.empty() ? "policy" : "policy.projects." + plan.project;
  require_within(plan, {grant.datasets, grant.allow}, key);
  for (const auto& person : grant.people) {  // a misspelt name must not lift a limit
    require(members.members.contains(person.first) ||
                std::ranges::count(grant.researchers, person.first) > 0,
            key + ".people has a name that is not in the roster; `starling site check` shows it");
  }
  if (grant.people.contains(plan.researcher))
    require_within(plan, grant.people.at(plan.researcher), key + ".people." + plan.researcher);
  return grant;
}

std::string last_day_of(const std::string& project_name, const site_grants& grants,
                        const roster& members) {
  const auto own = grants.contains(project_name) ? grants.at(project_name).until : "";
  const auto signed_day =
      members.projects.contains(project_name) ? members.projects.at(project_name).until : "";
  return own.empty() || signed_day.empty() ? own + signed_day : std::min(own, signed_day);
}

}  // namespace starling::actors::federation
