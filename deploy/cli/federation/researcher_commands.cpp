#include <set>
#include <thread>

#include "deploy/cli/federation/federation_commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/script_flags.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/report/figures/text_table.hpp"
#include "deploy/server/federation/plan/views.hpp"
#include "messages/text/printable.hpp"
#include "messages/text/utc_time.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

struct researcher_arguments : submission {
  std::string folder, dataset, report, run, where, script_arguments;
  names runs;
  std::size_t hours = 24;
  bool waits = false, signs_only = false, as_json = false;
};

std::string log_entry_text(const json& entry) {
  const std::chrono::sys_seconds time(std::chrono::seconds(entry.at(0).get<std::int64_t>() / 1000));
  return messages::format_iso_time(time) + "Z  " +
         messages::printable(entry.at(1).get<std::string>()) + '\n';
}

checked_results fetch_with_warnings(researcher& self, const std::string& id,
                                    const fs::path& folder) {
  auto results = self.fetch(id, folder).results;
  for (const auto& warning : results.warnings) log_line("warning: " + warning);
  if (!folder.empty()) log_line("the verified result is in " + folder.string());
  return results;
}

void print_results(const checked_results& results) {
  std::string text;
  for (const auto& table : result_tables(results))
    text += (text.empty() ? "" : "\n") + text_table(table.second);
  print(text);
}

void list_sites(const researcher_arguments& a) {
  const auto all = researcher(a.folder).hub().ask("GET", "sites").at("sites");
  const auto grants = grants_table(all);
  print(a.as_json
            ? all.dump(2) + '\n'
            : text_table(sites_table(all)) + (grants.size() > 1 ? '\n' + text_table(grants) : ""));
}

void list_variables(const researcher_arguments& a) {
  const auto rows = catalogue_table(researcher(a.folder).hub().ask("GET", "sites").at("sites"));
  print(rows.size() > 1 ? text_table(rows) : "No site has set `catalogue: true` for a data set.\n");
}

void submit_runs(const researcher_arguments& a) {
  researcher self(a.folder);
  submission what = a;
  const auto variables = collect_overrides();
  if (!variables) throw std::invalid_argument(to_string(variables.error()));
  what.environment = *variables;
  if (!a.dataset.empty()) what.sets.push_back("data.name=" + a.dataset);
  if (!a.script_arguments.empty()) what.sets.push_back("script.arguments=" + a.script_arguments);
  if (!a.where.empty()) what.sets.push_back("data.where=" + as_text(a.where));
  if (a.signs_only) return print(as_text(self.sign(what)) + '\n');
  require(!fs::exists(a.report) || fs::is_empty(a.report),
          "--report: " + a.report + " holds other files; name a new folder");
  const auto ids = self.submit(what);
  for (const auto& id : ids) print(short_id(id) + '\n');
  if (!a.waits && a.report.empty()) return;
  if (a.over.empty()) return print_results(await_result(self, ids[0], a.report));
  std::size_t unfinished = 0;
  for (const auto& id : ids) {
    if (follow(self, id).at("state") != "finished") {
      ++unfinished;
    } else if (!a.report.empty()) {
      self.fetch(id, fs::path(a.report) / short_id(id));
    }
  }
  compare_runs(self, ids);
  if (unfinished > 0)
    throw std::runtime_error(std::to_string(unfinished) + " of the runs have not finished");
}

void add_source_options(subcommand<researcher_arguments>& submit) {
  using arguments = researcher_arguments;
  submit.option("FILE", &arguments::file,
                "A swarm file without hosts and paths, a program (`.onnx`), a Flower app's folder, "
                "or a model, its folder or its run to evaluate at each site");
  submit.option("--script", &arguments::script,
                "Train with this Python script, which calls `starling.attach`", "FILE");
  add_launch_flags(submit.app, submit.arguments->module, submit.arguments->script_arguments);
  submit.option(
      "--code", &arguments::code,
      "The folder of the script and all that it imports, or of a `client.py` or Flower app", "DIR");
  submit.option("--start-from", &arguments::start_from,
                "The model that the training starts from: an earlier run's id, a file, or a folder "
                "of a run, of Transformers or of PEFT",
                "MODEL");
}

void add_submit_options(subcommand<researcher_arguments>& submit) {
  using arguments = researcher_arguments;
  submit.option("--project", &arguments::project, "The project that the run belongs to", "NAME");
  submit.option("--tag", &arguments::tags, "A tag for the run", "TAG");
  submit.option("--where", &arguments::where,
                "Use only the rows that meet this condition, as `data.where` does", "CONDITION");
  submit.option("--data", &arguments::dataset, "The sites' data set, instead of `data.name`",
                "NAME");
  submit.option("--set", &arguments::sets, "Override a key of the swarm file", "KEY=VALUE");
  submit.option("--over", &arguments::over,
                "Submit a run for each value, or each combination of values", "KEY=A,B");
  submit.option("--config", &arguments::config, "A number, boolean or text for the code",
                "KEY=VALUE");
  submit
      .option("--sites", &arguments::sites,
              "The sites, of which the first aggregates. Default: all that offer the data set",
              "NAMES")
      ->delimiter(',');
  submit
      .option("--minimum", &arguments::minimum,
              "Start once so many of them are ready. Default: all", "N")
      ->check(whole_number(1, 256));
  submit.app.add_flag("--wait", submit.arguments->waits,
                      "Follow the run, and print its verified result");
  submit.option("--report", &arguments::report, "Wait, and fetch the result into this new folder",
                "DIR");
  submit.app
      .add_flag("--sign-only", submit.arguments->signs_only,
                "Print the signed request for the REST API instead of submitting it")
      ->excludes("--wait", "--report");
}

}  // namespace

json follow(researcher& self, const std::string& id, bool whole_log) {
  using namespace std::chrono_literals;
  std::string shown;
  std::set<std::string> logged;
  const auto began = transports::now();
  for (auto due = began + 200ms;;) {
    std::string line;
    json run;
    try {
      run = self.run(id);
      line = run.value("state", "") +
             (run.at("round") == 0 ? "" : ", round " + run.at("round").dump()) +
             (run.value("reason", "").empty() ? "" : ": " + run.value("reason", ""));
      for (const auto& entry : run.at("log")) {
        if (whole_log && logged.insert(as_text(entry)).second) print(log_entry_text(entry));
      }
    } catch (const std::runtime_error& error) {
      if (!is_temporary(error)) throw;
      line = std::string("waiting for the hub: ") + error.what();
    }
    const bool ended =
        !run.is_null() && run.at("state") != "waiting" && run.at("state") != "running";
    if (line != shown && (ended || transports::now() >= due)) {
      log_line("run " + short_id(id) + ": " + messages::printable(shown = line));
      due = transports::now() + 2s;
    }
    if (ended) return run;
    std::this_thread::sleep_for(
        std::clamp<messages::duration>((transports::now() - began) / 10, 20ms, 2s));
  }
}

checked_results await_result(researcher& self, const std::string& id, const fs::path& folder) {
  if (follow(self, id).at("state") != "finished")
    throw std::runtime_error("run " + short_id(id) + " has no result");
  auto results = fetch_with_warnings(self, id, folder);
  if (folder.empty() && !results.files.empty())
    log_line("for its files: starling federation fetch " + short_id(id) + " DIR");
  return results;
}

void add_researcher_commands(CLI::App& group) {
  using arguments = researcher_arguments;
  using command = subcommand<arguments>;
  const auto acts = [](const char* action) {
    return [=](const arguments& a) {
      for (const auto& run : a.runs)
        print(short_id(run) + ": " + researcher(a.folder).run(run, action).value("state", "") +
              '\n');
    };
  };
  command submit(group, "submit", "Submit a run or a sweep to the sites", submit_runs);
  command sites(group, "sites", "List the sites, their data sets and privacy budgets", list_sites);
  command catalogue(group, "catalogue", "List the variables and versions that the sites publish",
                    list_variables);
  command repeat(group, "repeat", "Submit an earlier run's plan again, on today's data",
                 submit_runs);
  command extend(group, "extend",
                 "Train more rounds, in a new run that starts from an earlier run's model",
                 submit_runs);
  command logs(group, "logs", "Print what has happened to a run", [](const arguments& a) {
    researcher self(a.folder);
    if (a.waits) return static_cast<void>(follow(self, a.run, true));
    const auto run = self.run(a.run);
    for (const auto& entry : run.at("log")) print(log_entry_text(entry));
  });
  command stop(group, "stop", "Stop runs; the sites keep their checkpoints", acts("stop"));
  command resume(group, "resume", "Continue runs that were stopped, were denied or have failed",
                 acts("resume"));
  command fetch(group, "fetch", "Verify a run's result, and write it to a folder",
                [](const arguments& a) {
                  researcher self(a.folder);
                  print_results(fetch_with_warnings(self, a.run, a.report));
                });
  command token(
      group, "token", "Print a bearer token for the hub's page and REST API",
      [](const arguments& a) {
        print(member::open(a.folder, {"researcher"}).token(std::chrono::hours(a.hours)) + '\n');
      });
  for (auto* one :
       {&submit, &repeat, &extend, &sites, &catalogue, &logs, &stop, &resume, &fetch, &token})
    one->option("--as", &arguments::folder, "The researcher's folder", "DIR")->required();
  sites.app.add_flag("--json", sites.arguments->as_json, "Print JSON");
  for (auto* one : {&logs, &fetch})
    one->option("RUN", &arguments::run, "The run's id, or its first digits");
  for (auto* one : {&stop, &resume})
    one->option("RUN", &arguments::runs, "A run's id, or its first digits");
  add_source_options(submit);
  for (auto* one : {&repeat, &extend})
    one->option("RUN", &arguments::repeats,
                "The earlier run, whose project, sites and settings are the defaults");
  extend.option("--rounds", &arguments::more_rounds, "How many", "N")
      ->required()
      ->check(whole_number(1, 1'000'000'000));
  for (auto* one : {&submit, &repeat, &extend}) add_submit_options(*one);
  logs.app.add_flag("--follow", logs.arguments->waits, "Go on until the run ends");
  fetch.option("DIR", &arguments::report, "A new folder");
  add_count(token.app, "--hours", token.arguments->hours, "Hours until the token expires", 1, 8760);
}

}  // namespace starling::deploy::federation
