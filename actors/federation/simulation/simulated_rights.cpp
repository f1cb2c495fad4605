#include "actors/federation/simulation/simulated_federation.hpp"

namespace starling::actors::federation {

// Projects, and what the sites grant them. The check does not use the sites' own rule.

void simulated_federation::add_projects() {
  auto& projects = hub_disk_.members.projects;
  projects["heart"] = {"a purpose", "", now_, {{"lab", now_}, {"student", now_}}};
  projects["brief"] = projects["heart"];
  projects["brief"].until = "1970-01-01";
  hindered_.insert("brief");
  for (auto left = 1 + rights_random_.below(6); left > 0; --left)
    after(static_cast<wall_time>(rights_random_.below(35'000)), [this] { change_rights(); });
}

void simulated_federation::change_rights() {
  const auto any_of = [this](const names& all) { return all[rights_random_.below(all.size())]; };
  auto& site = sites_[rights_random_.below(sites_.size())];
  const auto name = any_of({"", "heart", "heart", "brief"});
  const auto kind =
      any_of({"withdrawn grant", "withdrawn grant", "project member removed", "deletion"});
  ++outcome_.counts[kind];
  note(kind + " (" + site.name + ", " + name + ')');
  if (kind == "withdrawn grant") {
    const std::array right{name, any_of({"", "lab", "student"}), any_of({"datasets", "allow"})};
    site.withdrawn.insert(right);
    hindered_.insert(name);
    after(static_cast<wall_time>(rights_random_.below(20'000)),
          [&site, right] { site.withdrawn.erase(right); });
  } else if (kind == "deletion" && !site.disk.runs.empty() && !site.disk_is_full) {
    const auto id = site.disk.runs.begin()->first;
    hindered_.insert(id);
    append(site, record_entry("deletion", id, "", json::object()), false);
  } else if (kind != "deletion" && !name.empty() && !hub_process_.disk_is_full) {
    hub_disk_.members.projects.at(name).set_member(any_of({"lab", "student"}), false, now_);
    hub_disk_.members.sign(*authority_);
    hindered_.insert(name);
    step_hub(hub_events::roster_changed{hub_disk_.members});
  }
  step_site(site, site_events::time_passed{});
}

site_grants simulated_federation::grants_of(const simulated_site& site) const {
  site_grants grants;
  for (const auto* name : {"", "heart", "brief"})
    grants[name] = {{"patients", "psychiatry"}, {"training"}};
  grants[""].researchers = {"lab", "student"};
  if (removed_ == removed_guard::grants) return grants;
  for (const auto& [name, person, list] : site.withdrawn) {
    auto& grant = grants[name];
    if (list == "datasets")
      (person.empty() ? grant.datasets : grant.people[person].datasets.emplace()) = {"psychiatry"};
    if (list == "allow")
      (person.empty() ? grant.allow : grant.people[person].allow.emplace()) = {"statistics"};
  }
  return grants;
}

void simulated_federation::check_access(const simulated_site& site, const run_plan& plan) {
  bool is_granted = plan.project != "brief" || now_ < midnight;
  for (const auto& right : site.withdrawn) {
    if (right[0] == plan.project && (right[1].empty() || right[1] == plan.researcher))
      is_granted = false;
  }
  if (!plan.project.empty() &&
      site.core->members().projects.at(plan.project).removed.contains(plan.researcher))
    is_granted = false;
  const auto what = "run " + short_id(plan.id) + " reads the data of " + site.name;
  check(is_granted, federation_invariant::granted_access, what + " without a grant");
  check(site.disk.accessed.contains(plan.id), federation_invariant::approved_start,
        what + " without an entry in the record");
  check(!site.disk.history.of(plan.id).deleted, federation_invariant::decision_kept,
        what + ", which has deleted it");
}

}  // namespace starling::actors::federation
