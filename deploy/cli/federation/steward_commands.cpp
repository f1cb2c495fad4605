// What a site's data steward decides, and the record of it.
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/library/state/compliance_driver.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/client/confirmation_driver.hpp"
#include "deploy/server/federation/pages/record_views.hpp"
#include "deploy/server/federation/site/retention_driver.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

struct steward_arguments : code_approval {
  std::string folder, steward, reason, since, until;
  names runs;
  std::vector<std::uint64_t> overrules;
  bool as_json = false, as_html = false;

  [[nodiscard]] member site() const { return member::open(folder, {"site"}); }
  [[nodiscard]] steward_act act() const { return act_of_account(site(), steward, reason); }
};
using steward_command = subcommand<steward_arguments>;

void print_held_runs(const site_history& history) {
  auto runs = json::array();
  for (const auto& run : history.runs()) {
    if (!run.has_ended() && !run.deleted && !history.decisions().denied.contains(run.id))
      runs.push_back(run);
  }
  print(std::string("Restored: ") + gap_problem + ".\n");
  if (!runs.empty())
    print("These runs wait; deny those that must not start:\n" + text_table(runs_table(runs)));
}

void print_pending(const steward_arguments& a) {
  site_record record(a.site());
  record.follow();
  if (!has_server(a.site().folder))
    print("The site is not running. Runs may have arrived or ended since it last did.\n");
  if (record.decisions().has_gap) return print_held_runs(record.history());
  const auto groups = pending_groups(a.site(), record.decisions());
  if (groups.empty())
    print(
        "No run awaits approval.\nIf a run waits for this site all the same, `starling site check` "
        "says why.\n");
  for (const auto& [id, runs] : groups) {
    const auto new_id = remember_shown(a.site(), record.history(), runs);
    if (runs.size() > 1 && !new_id)
      print("sweep " + short_id(id) + ": this id approves or denies these " +
            std::to_string(runs.size()) + " runs at once\n");
    print(group_disclosure(runs));
    if (new_id)
      print("This has CHANGED since it was first shown. To approve it as it is now, use the id " +
            short_id(*new_id) + '\n');
    print("\n");
  }
}

void decide_on_runs(bool approves, const steward_arguments& a) try {
  const auto repeated =
      decide(a.site(), {.runs = a.runs, .approves = approves, .overrules = a.overrules}, a.act());
  for (const auto& line : repeated) print(line + '\n');
  const auto doubt = unless_confirmed(a.site());
  for (const auto& run : a.runs)
    print(short_id(run) + (approves ? " is approved\n" : " is denied\n"));
  print(doubt);
} catch (const decision_conflict& conflict) {
  if (conflict.entries.empty()) throw;
  std::string flags;
  for (const auto entry : conflict.entries) flags += " --overrule " + std::to_string(entry);
  throw std::runtime_error(std::string(conflict.what()) +
                           "\nhint: nothing is decided; to overrule that, repeat the command with" +
                           flags);
}

/// Entries of the whole site, such as its policy, also concern each project. Decisions on code and
/// members concern each run that needs them.
std::vector<json> entries_about(const member& self, const std::string& project,
                                const std::string& run) {
  const auto is_own = [&](const json& entry) {
    return (project.empty() || entry.value("project", "") == project) &&
           entry.value("run", "").starts_with(run);
  };
  const auto needs_of = [](const json& entry) { return entry.value("needs", names()); };
  std::set<std::string> needs;
  bool is_known = false;
  site_record(self).follow([&](const json& entry) {
    if (!is_own(entry)) return;
    is_known = true;
    for (const auto& need : needs_of(entry)) needs.insert(need);
  });
  require(is_known, "the record has no entry for " +
                        messages::printable(run.empty() ? "the project " + project : "run " + run));
  std::vector<json> entries;
  site_record(self).follow([&](const json& entry) {
    const bool is_decision = entry.at("type") == "approval" || entry.at("type") == "revocation";
    const bool is_related =
        is_decision ? std::ranges::any_of(needs_of(entry),
                                          [&](const auto& need) { return needs.contains(need); })
                    : run.empty() && !entry.contains("run") && !entry.contains("project");
    if (is_related || is_own(entry)) entries.push_back(entry);
  });
  return entries;
}

void print_record(const steward_arguments& a) {
  const auto self = a.site();
  const auto since = a.since.empty() ? 0 : require_date(a.since);
  if (!a.until.empty()) require_date(a.until);
  require(fs::exists(self.folder / "record"),
          a.folder + " has no record; it begins when the site is first served");
  const auto found = verify_record(self.folder, id_of(*self.key), {});
  auto entries = entries_about(self, a.project, a.run);
  std::erase_if(entries, [&](const json& entry) {
    return time_of(entry) < since || has_passed(a.until, time_of(entry));
  });
  if (a.as_json) return print(json(entries).dump(2) + '\n');
  auto finding = std::to_string(entries.size()) + " of " + found.at("records").dump() + " entries";
  for (const auto& [words, value] : {std::pair{", for the project ", a.project},
                                     {", for run ", a.run},
                                     {", since ", a.since},
                                     {", until ", a.until}})
    finding += value.empty() ? "" : words + messages::printable(value);
  finding += ". On " + minute_text(wall_now()) + " UTC, the record was intact, and signed by " +
             id_of(*self.key) + '.';
  print(a.as_html ? record_html(self.name, finding, entries)
                  : text_table(record_table(entries)) + finding + '\n');
}

/// It needs no steward's name, because a restored site may know none of the present ones.
void reconcile_folder(const steward_arguments& a) {
  const auto lines = reconcile_site(
      a.site(), a.steward.empty()
                    ? steward_act{process_user(), "account " + process_user(), a.reason}
                    : a.act());
  if (lines.empty())
    return print(
        "No ledger is behind what the site has heard from the hub, and its record has no gap.\n");
  for (const auto& line : lines) print(line + '\n');
}

void add_log_command(CLI::App& group) {
  using arguments = steward_arguments;
  steward_command log(group, "log",
                      "Verify the site's record, and print who asked, who decided, and what left",
                      print_record);
  log.option("DIR", &arguments::folder, "The site's folder");
  log.option("--project", &arguments::project,
             "Only this project's entries, and those of the whole site", "NAME");
  log.option("--run", &arguments::run,
             "Only this run's entries, and the decisions on its code and members", "RUN");
  log.option("--since", &arguments::since, "From this day on, as YYYY-MM-DD in UTC", "DATE");
  log.option("--until", &arguments::until, "Up to the end of this day", "DATE");
  log.app.add_flag("--json", log.arguments->as_json, "Print the whole entries as JSON");
  log.app.add_flag("--html", log.arguments->as_html, "Print a page to file")->excludes("--json");
}

void add_name_commands(CLI::App& group) {
  using arguments = steward_arguments;
  auto& stewards =
      *group.add_subcommand("steward", "Add, remove and list the site's data stewards")
           ->require_subcommand(1);
  steward_command add(stewards, "add", "Print a new token of a steward, for the site's page",
                      [](const arguments& a) { print(add_steward(a.site(), a.steward) + '\n'); });
  steward_command remove(stewards, "remove", "Remove a steward", [](const arguments& a) {
    remove_steward(a.site(), a.steward);
    print(a.steward + " is removed\n");
  });
  steward_command list(stewards, "list", "List the stewards", [](const arguments& a) {
    for (const auto& [name, hash] : decisions_of(a.site()).stewards)
      print(name + (hash.empty() ? " (needs a new token)\n" : "\n"));
  });
  for (auto* one : {&add, &remove, &list})
    one->option("DIR", &arguments::folder, "The site's folder");
  for (auto* one : {&add, &remove}) one->option("NAME", &arguments::steward, "The steward's name");
}

}  // namespace

bool expire_site(const std::string& folder, bool dry_run) {
  auto path = fs::canonical(folder);
  if (path.filename() == "runs") path = path.parent_path();
  if (!fs::exists(path / "site.yaml") || !fs::exists(path / "member.json")) return false;
  const auto self = member::open(path, {"site"});
  const auto ids = expire_runs(self, dry_run);
  for (const auto& id : ids)
    print("run " + short_id(id) + (dry_run ? " would be deleted\n" : " is deleted\n"));
  if (ids.empty())
    print(read_site_file(self).policy.retention > 0
              ? "No run has expired.\n"
              : "site.yaml has no policy.retention_days, so all runs are kept.\n");
  return true;
}

void add_steward_commands(CLI::App& group) {
  using arguments = steward_arguments;
  steward_command pending(group, "pending",
                          "Show the runs that await approval, and what would leave", print_pending);
  steward_command approve(group, "approve",
                          "Approve runs, with the code and members that `pending` shows",
                          std::bind_front(decide_on_runs, true));
  steward_command deny(group, "deny", "Deny runs, or stop them at this site",
                       std::bind_front(decide_on_runs, false));
  steward_command approvals(group, "approvals",
                            "List the approved code, with its project and data set",
                            [](const arguments& a) {
                              const auto rows = approvals_table(decisions_of(a.site()));
                              print(rows.size() > 1 ? text_table(rows) : "No code is approved.\n");
                            });
  steward_command revoke(group, "revoke", "Withdraw the approval of code, and stop it at this site",
                         [](const arguments& a) {
                           const auto count = revoke_code(a.site(), a, a.act());
                           require(count > 0, "no approval matches; see `starling site approvals`");
                           print("approvals revoked: " + std::to_string(count) + '\n');
                           print(unless_confirmed(a.site()));
                         });
  steward_command erase(
      group, "delete",
      "Stop runs at this site and delete their files; the record and the ledgers stay",
      [](const arguments& a) {
        for (const auto& id : delete_runs(a.site(), a.runs, a.project, a.act()))
          print(short_id(id) + " is deleted\n");
        print(unless_confirmed(a.site()));
      });
  steward_command reconcile(group, "reconcile",
                            "After a restore, accept the gap in the record, and add to the ledgers "
                            "what the site has signed",
                            reconcile_folder);
  for (auto* one : {&pending, &approve, &deny, &approvals, &revoke, &erase, &reconcile})
    one->option("DIR", &arguments::folder, "The site's folder");
  for (auto* one : {&approve, &deny}) {
    one->option("RUN", &arguments::runs, "The id of a run or a sweep, or its first digits");
    one->option("--overrule", &arguments::overrules,
                "The earlier decision that this one contradicts, by its entry in the record",
                "ENTRY");
  }
  for (auto* one : {&approve, &deny, &revoke, &erase, &reconcile}) {
    one->option("--reason", &arguments::reason,
                one == &deny ? "For the record; it also goes to the hub and the researcher"
                             : "For the record",
                "TEXT");
    one->option("--steward", &arguments::steward,
                one == &reconcile
                    ? "Who decides. Default: this account, as the restored stewards may have left"
                    : "Who decides. Default: this account, unless the site has stewards",
                "NAME");
  }
  erase.option("RUN", &arguments::runs, "A run's id, or its first digits")->required(false);
  erase.option("--project", &arguments::project, "All runs of this project", "NAME");
  revoke.option("CODE", &arguments::hash, "The code's hash, or its first digits");
  revoke.option("--project", &arguments::project, "Only for this project", "NAME");
  revoke.option("--researcher", &arguments::researcher,
                "Only for this researcher's runs without a project", "NAME");
  revoke.option("--data", &arguments::dataset, "Only for this data set", "NAME");
  add_log_command(group);
  add_name_commands(group);
}

}  // namespace starling::deploy::federation
