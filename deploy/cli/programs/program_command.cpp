#include <algorithm>
#include <memory>
#include <stdexcept>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/inputs/table_format.hpp"
#include "deploy/cli/programs/approve_command.hpp"
#include "deploy/cli/programs/program_arguments.hpp"
#include "optimizers/programs/bundled/catalogue.hpp"
#include "optimizers/programs/graph/program_error.hpp"

namespace starling::deploy {
namespace {

/// "[glm, cox] The most iterations", with a sentence for each meaning of the option.
std::string bundled_option_help(const std::string& name) {
  std::vector<std::pair<std::string, std::string>> meanings;  // the text, and who has it
  for (const auto& program : programs::bundled_programs()) {
    const auto option =
        std::ranges::find(program.options, name, &programs::option_description::name);
    if (option == program.options.end()) continue;
    auto text = option->help;
    if (!option->default_value.empty())
      text.append(". Default: `").append(option->default_value) += '`';
    if (option->kind == programs::option_description::use::repeated) text += ". May be repeated";
    const auto same =
        std::ranges::find_if(meanings, [&](const auto& one) { return one.first == text; });
    if (same == meanings.end()) {
      meanings.emplace_back(text, program.name);
    } else {
      same->second.append(", ").append(program.name);
    }
  }
  std::string help;
  for (const auto& [text, users] : meanings) {
    help.append(help.empty() ? "[" : ". [").append(users).append("] ").append(text);
  }
  return help;
}

/// Adds the options of all bundled programs. The chosen program rejects those of the others.
void add_bundled_options(CLI::App& command, program_arguments& a) {
  using use = programs::option_description::use;
  std::string footer;
  for (const auto& program : programs::bundled_programs()) {
    footer.append(footer.empty() ? "`" : "\n`").append(program.name).append("`: ");
    footer.append(program.description).append(".");
    for (const auto& option : program.options) {
      const auto flag = "--" + option.name;
      if (command.get_option_no_throw(flag) != nullptr) continue;
      auto* values = &a.options[option.name];
      const auto help = bundled_option_help(option.name);
      if (option.kind == use::flag) {
        command.add_flag_callback(flag, [values] { *values = {"true"}; }, help);
        continue;
      }
      // One text at a time: CLI11 would split a value of a vector that is in square brackets.
      auto* added = command.add_option_function<std::string>(
          flag, [values](const std::string& text) { values->push_back(text); }, help);
      added->type_name(option.placeholder);
      if (option.kind == use::repeated) added->trigger_on_parse();
    }
  }
  command.footer(footer);
}

void add_site_flags(CLI::App& command, program_arguments& a, bool needs_data) {
  auto* data = command
                   .add_option("--data", a.data,
                               "A site's table, or a folder with a table for each site. A site is "
                               "named after its file")
                   ->type_name("FILE")
                   ->allow_extra_args(false)
                   ->required(needs_data);
  add_table_format_flag(command, a.sets);
  command
      .add_option("--policy", a.policy,
                  "The policy file of every site, or `standard`. Default: the default policy")
      ->type_name("FILE");
  command
      .add_option("--smallest-cell", a.smallest_cell,
                  "The fewest rows behind a non-empty cell of a sum. 0 turns the rule off. "
                  "Default: the policy's, which is 5")
      ->check(whole_number(0, 1'000'000'000))
      ->type_name("N");
  command
      .add_option("--allow", a.allowed,
                  "Let the results of this component leave a site, or with `reveal` values per row")
      ->type_name("NAME")
      ->allow_extra_args(false);
  if (needs_data) return;
  for (const auto* flag : {"--set", "--policy", "--smallest-cell", "--allow"}) {
    command.get_option(flag)->needs(data);
  }
}

std::shared_ptr<program_arguments> call_with_arguments(CLI::App& command, int& status,
                                                       int (*action)(const program_arguments&)) {
  auto a = std::make_shared<program_arguments>();
  command.callback([a, action, &status] {
    try {
      status = action(*a);
    } catch (const std::invalid_argument& error) {
      status = refuse(error.what());
    } catch (const programs::program_error& error) {
      status = refuse(a->program + ": " + error.what());
    }
  });
  return a;
}

std::vector<std::string> bundled_program_names() {
  std::vector<std::string> names;
  for (const auto& program : programs::bundled_programs()) names.push_back(program.name);
  return names;
}

void add_program_build(CLI::App& group, int& status) {
  auto* command = group.add_subcommand("build", "Write a bundled program to a file");
  const auto a = call_with_arguments(*command, status, build_program_file);
  std::string accepted = "One of ";
  for (const auto& name : bundled_program_names()) accepted.append("`").append(name).append("`, ");
  command->add_option("PROGRAM", a->program, accepted + "or a study file (`.yaml`)")
      ->required()
      ->check(offered(bundled_program_names()))
      ->type_name("");
  command->add_option("-o,--output", a->output, "The ONNX file to write")
      ->required()
      ->type_name("FILE");
  add_bundled_options(*command, *a);
}

void add_program_show(CLI::App& group, int& status) {
  auto* command = group.add_subcommand("show", "Print what a program would send from a site");
  const auto a = call_with_arguments(*command, status, show_program_file);
  command->add_option("FILE", a->program, "The compiled program")->required()->type_name("");
  command->add_option("--as", a->site, "This site's name, if the program has parts for named sites")
      ->type_name("NAME");
  add_site_flags(*command, *a, false);
  command->footer(
      "It sends nothing, and derives the disclosure from the graph, not from the file's passport. "
      "With `--data` it also does a dry run under the policy, and exits with status 1 if that "
      "rejects the "
      "program.");
}

void add_researcher_flags(CLI::App& command, program_arguments& a) {
  command
      .add_option("--as", a.researcher,
                  "Submit it to the federation of this researcher's folder, and wait. `--data` "
                  "then names a data set of the sites")
      ->excludes("--policy", "--smallest-cell", "--allow")
      ->type_name("DIR");
  command.add_option("--project", a.project, "With `--as`: the project of the run")
      ->needs("--as")
      ->type_name("NAME");
  command.add_option("--tag", a.tags, "With `--as`: a tag for the run")
      ->needs("--as")
      ->allow_extra_args(false)
      ->type_name("TAG");
  command
      .add_option("--sites", a.sites,
                  "The sites that take part. Default: all that offer the data set")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs("--as")
      ->type_name("NAMES");
}

void add_program_check(CLI::App& group, int& status) {
  auto* command =
      group.add_subcommand("check", "List how each site's table differs from a study's variables");
  const auto a = call_with_arguments(*command, status, check_tables);
  command
      ->add_option("FILE", a->program,
                   "A study file, a compiled program, or a swarm file with `data.variables`")
      ->required()
      ->type_name("");
  add_site_flags(*command, *a, true);
  add_researcher_flags(*command, *a);
  command->add_flag("--header-only", a->header_only, "Compare names and units, and read no cell")
      ->excludes("--as");
  add_events_flag(*command);
  command->footer(
      "On local tables it shows the offending values and proposes a mapping. In a federation it "
      "needs approval, and a site names no value, and no mismatch of fewer rows than its "
      "smallest cell. The exit status is 1 if a table does not fit.");
}

void add_program_run(CLI::App& group, int& status) {
  auto* command = group.add_subcommand("run", "Run a program on local tables, one for each site");
  const auto a = call_with_arguments(*command, status, run_program_locally);
  command
      ->add_option("PROGRAM", a->program,
                   "A bundled program, a study file (`.yaml`), or a compiled file")
      ->required()
      ->check(offered(bundled_program_names()))
      ->type_name("");
  add_site_flags(*command, *a, true);
  add_researcher_flags(*command, *a);
  command->add_option("--json", a->json, "Write all results as JSON; `-` is stdout")
      ->type_name("FILE");
  command->add_option("--csv", a->csv, "Write the first table as CSV; `-` is stdout")
      ->type_name("FILE");
  command
      ->add_option("--report", a->report, "Write report.html, results.json and each table as CSV")
      ->type_name("DIR");
  add_bundled_options(*command, *a);
}

}  // namespace

void add_program(CLI::App& program, int& status) {
  auto* group =
      program.add_subcommand("program", "Compute statistics over tables that stay at their sites");
  group->require_subcommand(1);
  add_program_build(*group, status);
  add_program_show(*group, status);
  add_program_check(*group, status);
  add_program_approve(*group, status);
  add_program_run(*group, status);
}

}  // namespace starling::deploy
