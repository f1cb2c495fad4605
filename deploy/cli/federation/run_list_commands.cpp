// Finding, tagging, comparing and deleting runs.
#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "messages/text/listed.hpp"
#include "messages/text/printable.hpp"

namespace starling::deploy::federation {

namespace {

struct run_list_arguments {
  std::string folder, run, reason;
  std::map<std::string, std::string> filters;
  names runs, tags;
  bool as_json = false, removes = false;
};

void list_runs(const run_list_arguments& a) {
  std::multimap filters(a.filters.begin(), a.filters.end());
  auto& limit = filters.find("limit")->second;
  if (limit.empty()) limit = a.as_json ? "1000" : "50";
  for (const auto& tag : a.tags) filters.emplace("tag", tag);
  const auto all = researcher(a.folder).runs(filters);
  print(a.as_json ? all.dump(2) + '\n' : text_table(runs_table(all)));
  const auto ended = std::count_if(
      all.begin(), all.end(), [](const json& run) { return run.value("ended", wall_time{0}) > 0; });
  if (std::to_string(ended) == limit)
    log_line("for older runs, add --before " + short_id(all.back().at("id")));
}

std::string deletion_text(const std::string& run, const std::map<std::string, bool>& sites) {
  names confirmed, others;
  for (const auto& [site, has_confirmed] : sites)
    (has_confirmed ? confirmed : others).push_back(site);
  auto text =
      short_id(run) +
      " is deleted at the hub. Runs that start from its model, or evaluate it, keep their copy.\n";
  if (!confirmed.empty()) text += "Confirmed by: " + messages::listed(confirmed) + '\n';
  if (!others.empty())
    text += "Not confirmed by: " + messages::listed(others) +
            "\nA site deletes it once it is connected; repeat this command to see that.\n";
  return text;
}

void add_filters(subcommand<run_list_arguments>& runs) {
  for (const auto& [name, type, help] : std::to_array<std::array<std::string, 3>>(
           {{"search", "WORDS",
             "Only those with these words, or their beginnings, in the name, id, tags or settings"},
            {"project", "NAME", "Only those of this project"},
            {"researcher", "NAME", "Only those of this researcher"},
            {"dataset", "NAME", "Only those on this data set"},
            {"state", "WORD", "Only those in this state, such as `finished`"},
            {"kind", "WORD", "Only those of this kind, such as `training`"},
            {"since", "DATE", "Only those submitted on this day or later"},
            {"until", "DATE", "Only those submitted on this day or earlier"},
            {"before", "RUN", "Only those that are older than this one, and have ended"},
            {"limit", "N",
             "At most so many that have ended. Default: 50, or 1,000 with `--json`"}}))
    runs.app.add_option("--" + name, runs.arguments->filters[name], help)->type_name(type);
  runs.option("--tag", &run_list_arguments::tags, "Only those with this tag", "TAG");
}

}  // namespace

void compare_runs(researcher& self, const names& ids, bool as_json) {
  std::vector<known_run> runs;
  json all;
  for (const auto& id : ids) {
    all["runs"].push_back(runs.emplace_back(self.inspect(id)).details());
    for (const auto& warning : runs.back().results.warnings)
      log_line("warning: run " + short_id(id) + ": " + warning);
  }
  all["differences"] = differences_of(runs);
  if (as_json) return print(all.dump(2) + '\n');
  const auto tables = comparison_tables(runs);
  print(text_table(tables[0].second) + '\n' + text_table(tables[1].second));
  for (const auto& [title, rows] : std::span(tables).subspan(2))
    print('\n' + messages::printable(title) + '\n' + text_table(rows));
}

void add_run_list_commands(CLI::App& group) {
  using arguments = run_list_arguments;
  using command = subcommand<arguments>;
  command runs(group, "runs", "List the runs, and whom they wait for", list_runs);
  command compare(group, "compare", "Print the verified figures of several runs, and what differs",
                  [](const arguments& a) {
                    researcher self(a.folder);
                    compare_runs(self, a.runs, a.as_json);
                  });
  command tag(group, "tag", "Add tags to a run, or remove them", [](const arguments& a) {
    const auto run =
        researcher(a.folder).run(a.run, "tags", {{a.removes ? "remove" : "add", a.tags}});
    print(text_table(runs_table(json::array({run}))));
  });
  command erase(group, "delete",
                "Delete runs at the hub and at the sites, and show which have confirmed it; their "
                "records and ledgers stay",
                [](const arguments& a) {
                  for (const auto& run : a.runs) {
                    print(deletion_text(run, researcher(a.folder).erase(run, a.reason)));
                  }
                });
  for (auto* one : {&runs, &compare, &tag, &erase})
    one->option("--as", &arguments::folder, "The researcher's folder", "DIR")->required();
  for (auto* one : {&runs, &compare})
    one->app.add_flag("--json", one->arguments->as_json, "Print JSON");
  for (auto* one : {&compare, &erase})
    one->option("RUN", &arguments::runs, "A run's id, or its first digits");
  add_filters(runs);
  tag.option("RUN", &arguments::run, "The run's id, or its first digits");
  tag.option("TAG", &arguments::tags, "Any text of up to 64 bytes");
  tag.app.add_flag("--remove", tag.arguments->removes, "Remove these tags");
  erase.option("--reason", &arguments::reason, "For the sites' records", "TEXT");
}

}  // namespace starling::deploy::federation
