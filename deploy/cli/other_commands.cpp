#include <algorithm>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <vector>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/system/pending_file_driver.hpp"
#include "deploy/cli/flags/build_kind.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/flags.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/config/presets.hpp"
#include "deploy/config/reference.hpp"
#include "deploy/config/suggestions/nearest.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/config/value.hpp"
#include "deploy/config/workloads.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/earlier/replaced_inputs.hpp"
#include "deploy/report/page/search/comparison.hpp"
#include "deploy/report/run_directory.hpp"
#include "deploy/report/verify_run.hpp"
#include "optimizers/core/kernels/blas.hpp"

namespace starling::deploy {

namespace {

struct config_arguments {
  std::string preset;
  std::optional<std::string> output;
  override_flags overrides;
  bool print = false;
  bool reference = false;
  bool life_cycle = false;
};

std::vector<std::string> preset_names() {
  std::vector<std::string> names;
  for (const auto& p : presets()) names.emplace_back(p.name);
  return names;
}

int unknown_preset(const std::string& name) {
  std::error_code error;
  if (std::filesystem::exists(name, error)) {
    return refuse(name + " is a file; to see every value it amounts to, add --print");
  }
  const auto names = preset_names();
  return refuse("there is no preset '" + name + "'" + did_you_mean(name, names) +
                " (accepted: " + listed(names) + ")");
}

/// What would run: a preset, or a file, with what overrides it.
messages::result<std::string, int> effective(const config_arguments& a) {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return messages::failure{refuse(overrides.error())};
  const auto known = find_preset(a.preset);
  const auto file = known ? read_swarm_text(known->text, a.preset, ".", *overrides)
                          : read_swarm_file(a.preset, *overrides);
  if (!file) return messages::failure{refuse(file.error())};
  if (const auto why = why_replaces_input(a.output.value_or(""), inputs_of(file->options));
      !why.empty()) {
    return messages::failure{refuse("-o: " + why)};
  }
  if (const auto& check = module_commands().check_hosts;
      check && !file->options.hosts.list.empty()) {
    if (const auto fault = check(file->options)) {
      std::cerr << "warning: " << to_string(error_at(*file, fault->key, fault->message)) << '\n';
    }
  }
  return to_yaml(file->options);
}

/// The comment that a preset begins with, on one line.
std::string first_comment(std::string_view text) {
  std::string comment;
  while (text.starts_with("# ")) {
    const auto end = text.find('\n');
    comment += text.substr(1, end - 1);
    text.remove_prefix(end == text.npos ? text.size() : end + 1);
  }
  return comment;
}

std::string listed_presets() {
  constexpr std::size_t column = 15;
  std::string text;
  for (const auto& p : presets()) {
    std::string name(p.name);
    name.resize(std::max(column, name.size() + 1), ' ');
    text += name + first_comment(p.text) + '\n';
  }
  return text;
}

messages::result<std::string, int> config_text(const config_arguments& a) {
  if (a.reference) return reference_markdown();
  if (a.life_cycle) return life_cycle_json();
  if (a.print) return effective(a);
  if (a.preset.empty()) return listed_presets();
  const auto known = find_preset(a.preset);
  if (!known) return messages::failure{unknown_preset(a.preset)};
  return std::string(known->text);
}

int config(const config_arguments& a) {
  if (a.print && a.preset.empty()) return refuse("--print: name a preset or a swarm file");
  if (!a.print && (!a.overrides.sets.empty() || a.overrides.seed)) {
    return refuse("--set and --seed go with --print");
  }
  if (a.output) {
    if (const auto why = unwritable_file(*a.output); !why.empty()) return refuse("-o: " + why);
  }
  const auto text = config_text(a);
  if (!text) return text.error();
  if (!a.output) {
    std::cout << *text << std::flush;
    return std::cout ? exit_success : exit_failed;
  }
  tell_kept(*a.output, keep_earlier_file(*a.output, *text));
  const auto problem = actors::pending_file(*a.output).replace_with(*text);
  if (!problem.empty()) std::cerr << "starling: " << problem << '\n';
  return problem.empty() ? exit_success : exit_failed;
}

struct report_arguments {
  std::string directory;
  std::vector<std::string> compared;
};

int report(const report_arguments& a) {
  const auto input = read_run_directory(a.directory);
  if (!input) return refuse(input.error());
  if (const auto why = why_inputs_are_altered(a.directory); !why.empty()) return refuse(why);
  const auto others = read_compared({a.compared.begin(), a.compared.end()});
  if (!others) return refuse("--compare: " + others.error());
  if (const auto why = why_incomparable(together(*input, *others)); !why.empty()) {
    return refuse("--compare: " + why);
  }
  const auto page = write_report_page(a.directory, *input, *others);
  if (!page) {
    std::cerr << "starling: " << page.error() << '\n';
    return exit_failed;
  }
  std::cout << page->string() << '\n';
  return exit_success;
}

}  // namespace

void add_config(CLI::App& program, int& status) {
  auto* command = program.add_subcommand(
      "config", "Print a preset or the effective configuration of a swarm file");
  auto a = std::make_shared<config_arguments>();
  command
      ->add_option("PRESET", a->preset,
                   "Name of a preset, or with `--print` also a swarm file. If omitted, the presets "
                   "are listed")
      ->type_name("")
      ->check(offered(preset_names()));
  command
      ->add_option("-o,--output", a->output,
                   "Write to this file instead of stdout. An earlier one is kept as `FILE.1`")
      ->type_name("FILE");
  command->add_flag("--print", a->print,
                    "Print the effective value of every key, after applying defaults, environment "
                    "variables, `--set` and `--seed`");
  add_override_flags(*command, a->overrides);
  command->add_flag("--reference", a->reference,
                    "Print the reference of all swarm file keys in Markdown");
  command->add_flag("--life-cycle", a->life_cycle,
                    "Print the kinds of run, their guarantees and the exceptions as JSON");
  command->callback([a, &status] { status = config(*a); });
}

void add_report(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("report", "Regenerate `report.html` from a run folder");
  auto a = std::make_shared<report_arguments>();
  command->add_option("DIR", a->directory, "Run directory written by `starling run --report DIR`")
      ->required()
      ->type_name("");
  command
      ->add_option("--compare", a->compared,
                   "Plot the convergence of these other runs in the same chart")
      ->type_name("DIR");
  command->footer(
      "Each curve in a comparison is labelled with its topology, or with its run name if "
      "topologies are the same. You can compare up to 8 runs. They must be all swarm optimization "
      "runs or all model training runs.\n"
      "A folder whose inputs differ from its manifest is rejected.");
  command->callback([a, &status] { status = report(*a); });
}

void add_version(CLI::App& program, int& status) {
  auto* command =
      program.add_subcommand("version", "Print the version, the BLAS kernel and the build type");
  command->callback([&status] {
    std::cout << "starling " << STARLING_VERSION << " (BLAS kernel " << optimizers::blas_kernel()
              << "), " << (is_quick_build ? "quick build" : "optimised") << '\n';
    status = exit_success;
  });
}

}  // namespace starling::deploy
