#include "deploy/server/federation/site/retention_driver.hpp"

#include "deploy/server/federation/site/run_files_driver.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"
#include "messages/assertion.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::deploy::federation {

namespace {

constexpr std::array places_of_run{"runs", "decisions"};

std::vector<json> imported_entries(const member& self, const std::string& id, const fs::path& file,
                                   const site_decisions& decisions) {
  std::vector<json> entries;
  const auto started = read_json(self.folder / "runs" / id / "run.json");
  const auto result = read_json(self.folder / "runs" / id / "result.json");
  const auto plan = started.contains("plan") ? run_plan::read(started.at("plan")) : run_plan();
  if (!plan.id.empty()) entries.push_back(request_entry(plan, started.at("plan"), {}));
  if (!result.empty())
    entries.push_back(record_entry("release", id, plan.project,
                                   {{"result", verified_json("site result 1", result)}}));
  const bool is_denied = decisions.denied.contains(id);
  entries.push_back(record_entry("state", id, plan.project,
                                 {{"state", !result.empty() ? site_state::finished
                                            : is_denied     ? site_state::denied
                                                            : site_state::stopped},
                                  {"reason", is_denied ? decisions.denied.at(id) : ""}}));
  for (auto& entry : entries)
    entry["imported"] =
        std::chrono::file_clock::to_sys(fs::last_write_time(file)).time_since_epoch() /
        std::chrono::milliseconds(1);
  return entries;
}

void record_and_erase(const member& self, site_record& record, const site_history& history,
                      const names& ids, const json& fields) {
  std::vector<json> entries;
  for (const auto& id : ids)
    entries.push_back(record_entry("deletion", id, history.of(id).project, fields));
  if (!entries.empty()) record.append(entries);
  for (const auto& id : ids) {
    try {
      erase_run(self, history.decisions(), id);
    } catch (const fs::filesystem_error&) {
      if (history.of(id).has_ended())
        throw;  // otherwise the site erases it once its host has stopped
    }
  }
}

}  // namespace

site_history read_history(const member& self, site_record& record, bool dry_run) {
  // Listed first, because a served site records a run before it makes its files.
  std::map<std::string, fs::path> present;
  for (const auto* folder : {"runs", "decisions", "denied"}) {
    for (const auto& name : names_in(self.folder / folder)) {
      if (messages::is_lowercase_hex(name, 40)) present.emplace(name, self.folder / folder / name);
    }
  }
  record.follow();
  auto history = record.history();
  const auto decisions = record.decisions();
  std::vector<json> entries;
  for (const auto& [id, file] : present) {
    if (history.of(id).deleted && !dry_run) erase_run(self, decisions, id);
    if (history.of(id).id.empty())
      std::ranges::move(imported_entries(self, id, file, decisions), std::back_inserter(entries));
  }
  std::ranges::stable_sort(entries, {},
                           [](const json& one) { return one.at("imported").get<wall_time>(); });
  if (dry_run) {
    for (const auto& entry : entries) history.add(entry, 0);
    return history;
  }
  record.append(entries);
  return record.history();
}

void erase_run(const member& self, const site_decisions& decisions, const std::string& id) {
  STARLING_ASSERT(messages::is_lowercase_hex(id, 40),
                  "a path is about to be erased that is no run's");
  const auto files = self.folder / "runs" / id / "files";
  end_sandboxes(files.parent_path());
  for (const auto& code : code_approvals(decisions)) {
    if (code.run != id || fs::exists(self.folder / "code" / code.hash)) continue;
    remove_tree((files / start_model_file).parent_path());
    make_folder(self.folder / "code");
    std::error_code moved_already;  // by the site, or by a command
    fs::rename(files, self.folder / "code" / code.hash, moved_already);
  }
  for (const auto* folder : places_of_run) remove_tree(self.folder / folder / id);
}

void erase_unapproved_code(const member& self, const site_decisions& decisions) {
  const auto approved = code_approvals(decisions);
  for (const auto& hash : names_in(self.folder / "code")) {
    if (messages::is_lowercase_hex(hash, 64) &&
        std::ranges::count(approved, hash, &code_approval::hash) == 0)
      remove_tree(self.folder / "code" / hash);
  }
}

names delete_runs(const member& self, const names& runs, const std::string& project_name,
                  const steward_act& act) {
  site_record record(self);
  const auto history = read_history(self, record);
  const auto find = [&](const auto& matches) {
    names ids;
    for (const auto& run : history.runs()) {
      if (!run.deleted && matches(run)) ids.push_back(run.id);
    }
    return ids;
  };
  require(runs.empty() != project_name.empty(), "name either runs or --project");
  auto ids = find([&](const auto& run) { return runs.empty() && run.project == project_name; });
  for (const auto& start : std::set(runs.begin(), runs.end())) {
    const auto found =
        find([&](const auto& run) { return start.size() >= 6 && run.id.starts_with(start); });
    require(found.size() == 1, "no single run here has an id that begins with " + start +
                                   " (accepted: at least 6 digits); see `starling site log`");
    ids.push_back(found[0]);
  }
  require(!ids.empty(), "no run of the project " + project_name + " is here");
  record_and_erase(self, record, history, ids, act.fields());
  return ids;
}

names expire_runs(const member& self, bool dry_run) {
  site_record record(self);
  const auto history = read_history(self, record, dry_run);
  auto ids = history.due(read_site_file(self).policy.retention, wall_now());
  std::erase_if(ids, [&](const auto& id) { return !history.of(id).has_ended(); });
  if (!dry_run)
    record_and_erase(self, record, history, ids, {{"by", "policy.retention_days"}, {"reason", ""}});
  return ids;
}

}  // namespace starling::deploy::federation
