#include "actors/federation/site/site_history.hpp"

#include <algorithm>

namespace starling::actors::federation {

json record_entry(const char* type, const std::string& run, const std::string& project_name,
                  json fields) {
  fields["type"] = type;
  if (!run.empty()) fields["run"] = run;
  if (!project_name.empty()) fields["project"] = project_name;
  return fields;
}

json request_entry(const run_plan& plan, const json& document, const roster& members) {
  json fields{{"name", plan.label},
              {"by", plan.researcher},
              {"dataset", plan.dataset},
              {"kind", plan.kind},
              {"plan", document}};
  if (const auto cohort = plan.settings.find("data.where");
      cohort != plan.settings.end() && cohort->is_string())
    fields["where"] = *cohort;
  if (members.projects.contains(plan.project)) {
    const auto& terms = members.projects.at(plan.project);
    fields.update(
        {{"purpose", terms.purpose}, {"until", terms.until}, {"members", terms.members()}});
  }
  return record_entry("request", plan.id, plan.project, std::move(fields));
}

void site_history::add(const json& entry, wall_time time) {
  const auto type = entry.value("type", "");
  decisions_.add(entry, time);
  if (type == "gap") add_gap(entry);
  if (entry.contains("content")) contents_[type + entry.value("project", "")] = entry.at("content");
  if (!entry.contains("run")) return;
  time = entry.value("imported", time);
  const auto [position, is_new] = positions_.emplace(entry.at("run"), runs_.size());
  auto& run = is_new ? runs_.emplace_back() : runs_[position->second];
  if (is_new) {
    run.id = position->first;
    run.submitted = run.changed = time;
  }
  if (type == "request") {
    run.name = entry.value("name", "");
    run.researcher = entry.value("by", "");
    run.project = entry.value("project", "");
    run.dataset = entry.value("dataset", "");
    run.kind = entry.value("kind", "");
  } else if (type == "state") {
    // A hub that keeps ordering a run must not put off its deletion.
    if (run.state == site_state::running || run.round == 0) run.changed = time;
    run.state = entry.at("state");
    run.reason = entry.value("reason", "");
    run.round = std::max(run.round, entry.value("round", run.round));
  } else if (type == "access") {
    run.changed = time;
    run.epsilon += entry.value("epsilon", 0.0);
    spent_[run.project] += entry.value("epsilon", 0.0);
  } else if (type == "deletion") {
    run.deleted = true;
    if (entry.contains("request")) run.deletion = entry.at("request");
  }
}

void site_history::add_gap(const json& entry) {
  if (entry.contains("head")) gaps_.insert(entry.at("head").value("signature", ""));
  for (const auto& one : entry.at("spent").items()) {
    const double lost = std::max(0.0, one.value().get<double>() - spent_[one.key()]);
    spent_[one.key()] += lost;
    spent_in_gaps_ += lost;
  }
}

json site_history::gap_entry(const json& signed_head, const messages::merkle_tree& tree,
                             const messages::identity& site) const {
  if (signed_head.is_null()) return nullptr;
  const auto claim = record_claim::read(signed_head, site);
  const bool has_all = claim.head.size <= tree.size() && tree.head(claim.head.size) == claim.head &&
                       std::ranges::all_of(claim.spent, [this](const auto& one) {
                         return one.second <= spent_by(one.first) + 1e-9;
                       });
  if (has_all || gaps_.contains(signed_head.at("signature"))) return nullptr;
  return record_entry(
      "gap", "", "", {{"head", signed_head}, {"entries", claim.head.size}, {"spent", claim.spent}});
}

const recorded_run& site_history::of(const std::string& run) const {
  static const recorded_run unknown;
  const auto found = positions_.find(run);
  return found == positions_.end() ? unknown : runs_[found->second];
}

double site_history::spent_by(const std::string& project_name) const {
  return spent_.contains(project_name) ? spent_.at(project_name) : 0;
}

names site_history::due(wall_time retention, wall_time now) const {
  names found;
  for (const auto& run : runs_) {
    if (retention > 0 && !run.deleted && now - run.changed >= retention) found.push_back(run.id);
  }
  return found;
}

bool site_history::repeats(const json& entry) const {
  const auto last = contents_.find(entry.value("type", "") + entry.value("project", ""));
  return last != contents_.end() && last->second == entry.at("content");
}

}  // namespace starling::actors::federation
