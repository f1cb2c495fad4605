#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/client/membership_driver.hpp"
#include "deploy/server/federation/plan/views.hpp"

namespace starling::deploy::federation {

namespace {

struct project_arguments {
  std::string folder, name, purpose, until;
  names added, removed;
  bool as_json = false;
};

void apply_to_project(const project_arguments& a, roster& next) {
  const auto now = wall_now();
  auto& changed = next.projects.at(a.name);
  if (!a.until.empty()) {
    changed.until = a.until == "never" ? "" : a.until;
    changed.changed = std::max(now, changed.changed + 1);
  }
  for (const auto& name : a.added) {
    require(next.members.contains(name) && next.members.at(name).role == "researcher",
            "no researcher is named '" + name + "'; they must join first");
    changed.set_member(name, true, now);
  }
  for (const auto& name : a.removed) {
    next.require_project(a.name, name);
    changed.set_member(name, false, now);
  }
}

void sign_project(const project_arguments& a, bool is_new) {
  const auto authority = member::open(a.folder, {"hub", "authority"});
  require_name(a.name);
  require(!is_new || a.until == "never" || !has_passed(a.until, wall_now()),
          "--until: " + a.until + " has passed");
  change_roster(authority, [&](roster& next) {
    require(next.projects.contains(a.name) != is_new,
            is_new ? "the project " + a.name + " exists; see `starling federation project change`"
                   : "no project is named " + a.name);
    if (is_new) next.projects[a.name] = {a.purpose, {}, wall_now()};
    apply_to_project(a, next);
  });
  auto signed_now = authority.stored_roster();
  signed_now.projects = {{a.name, signed_now.projects.at(a.name)}};
  print(text_table(projects_table(projects_of(signed_now, ""))) +
        (is_new ? "Each site grants it data in policy.projects of its site.yaml.\n" : ""));
}

void list_projects(const project_arguments& a) {
  const auto self = member::open(a.folder, {"hub", "authority", "site", "researcher"});
  const auto all = self.role == "researcher"
                       ? projects_of(researcher(a.folder).members(), self.name)
                       : projects_of(self.stored_roster(), "");
  print(a.as_json ? all.dump(2) + '\n' : text_table(projects_table(all)));
}

}  // namespace

void add_project_commands(CLI::App& group) {
  using arguments = project_arguments;
  auto& projects =
      *group.add_subcommand("project", "Create, change and list projects")->require_subcommand(1);
  subcommand<arguments> create(projects, "create", "Sign a new project",
                               [](const arguments& a) { sign_project(a, true); });
  subcommand<arguments> change(projects, "change", "Change a project's members or its last day",
                               [](const arguments& a) { sign_project(a, false); });
  subcommand<arguments> list(projects, "list", "List the projects; for a researcher, their own",
                             list_projects);
  for (auto* one : {&create, &change}) {
    one->option("DIR", &arguments::folder, "The folder with the authority's key");
    one->option("NAME", &arguments::name, "The project's name");
    one->option("--until", &arguments::until, "Its last day in UTC, as YYYY-MM-DD, or `never`",
                "DATE");
  }
  create
      .option("--purpose", &arguments::purpose,
              "What the data is used for. It cannot be changed later", "TEXT")
      ->required();
  create.option("--members", &arguments::added, "Its researchers", "NAMES")
      ->delimiter(',')
      ->required();
  change.option("--add", &arguments::added, "Researchers who join it", "NAMES")->delimiter(',');
  change
      .option("--remove", &arguments::removed,
              "Researchers who leave it. Their runs end, and they can open none", "NAMES")
      ->delimiter(',');
  list.option("DIR", &arguments::folder, "The folder of any member, or the hub's");
  list.app.add_flag("--json", list.arguments->as_json, "Print JSON");
}

}  // namespace starling::deploy::federation
