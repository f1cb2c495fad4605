#include "deploy/library/program.hpp"

#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <string>

#include <CLI/CLI.hpp>

#include "actors/core/resources/page_advice_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/flags/output_flags.hpp"
#include "deploy/cli/flags/script_flags.hpp"
#include "deploy/cli/help/command_groups.hpp"
#include "deploy/cli/help/complaint.hpp"
#include "deploy/cli/help/program_tree.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/cli/process/service_failure.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "deploy/library/extension/extensions.hpp"
#include "messages/types/attributed_error.hpp"
#include "optimizers/core/kernels/blas.hpp"
#include "optimizers/core/machine/memory.hpp"

namespace starling {

namespace {

/// OpenBLAS takes newer processors for old ones and then runs several times slower; it reads its
/// kernel's name when it is loaded, so the program starts itself once more with the right one.
void restart_with_better_blas(char** arguments) {
  const auto better = optimizers::better_blas_kernel();
  if (!better) return;
  setenv("OPENBLAS_CORETYPE", better->c_str(), 1);
  deploy::start_again(arguments);  // where it fails, the slow kernel has to do
}

/// A command of an absent module accepts any arguments, and says how to build it.
void add_missing_commands(CLI::App& app) {
  for (const auto& [command, module] : deploy::commands_of_modules()) {
    const auto is_named = [name = command](CLI::App* one) { return one->get_name() == name; };
    if (!app.get_subcommands(is_named).empty()) continue;
    auto* absent =
        app.add_subcommand(std::string(command), "(needs the module " + std::string(module) + ")");
    absent->prefix_command()->callback([name = module] { throw missing_module(name); });
  }
}

int run_program(int count, char** arguments, const extensions& own) {
  std::vector<std::string> tasks;
  for (const auto& task : own.tasks()) tasks.push_back(task.first);
  CLI::App app("Decentralised, Byzantine-tolerant machine learning over unreliable networks");
  app.name("starling");
  app.set_version_flag("--version", "starling " STARLING_VERSION, "Print the version");
  app.require_subcommand(1);
  int status = deploy::exit_success;
  deploy::add_run(app, status);
  deploy::add_verify(app, status);
  deploy::add_config(app, status);
  deploy::add_report(app, status);
  deploy::add_version(app, status);
  deploy::module_commands().commands(app, tasks, status);
  add_missing_commands(app);
  deploy::add_help(app, status);  // it knows those before it
  deploy::accept_home_folder(app);
  deploy::use_help_text(app);
  app.parse_complete_callback([&app] { deploy::protect_named_files(app); });
  // After the subcommands, which would have it too.
  app.footer(
      "To get started, run `starling config quickstart -o my.yaml` and then `starling run "
      "my.yaml`. Run `starling help COMMAND` for the options of a command.\n"
      "Exit status: 0 success, 1 the operation failed, 2 invalid command line or input file.");
  const auto words =
      deploy::with_script_arguments(app, {arguments + std::min(count, 1), arguments + count});
  if (!words) return deploy::refuse(words.error());
  try {
    app.parse(std::vector(words->rbegin(), words->rend()));
  } catch (const CLI::ParseError& e) {
    if (e.get_exit_code() == static_cast<int>(CLI::ExitCodes::Success)) return app.exit(e);
    std::cerr << deploy::complaint_about(app, e);
    return deploy::exit_usage;
  }
  return status;
}

}  // namespace

int program(int count, char** words, const extensions& own) {
  deploy::open_standard_streams();
  if (const auto& be_cell = deploy::module_commands().be_cell;
      be_cell && count == 6 && words[1] == actors::cell_word)
    be_cell(std::span<char*, 4>(words + 2, 4), own.tasks());
  restart_with_better_blas(words);
  deploy::restart_without_blas_threads_if_limited(words);
  optimizers::use_one_blas_thread();
  messages::tensor_pool().advise({.allocated = actors::huge_page_advice().allocated});
  deploy::filter_terminal_output();
  deploy::explain_uncaught_bad_alloc();
  try {
    if (const auto problem = deploy::end_with_failed_service(); !problem.empty()) {
      std::cerr << "starling: " << problem << '\n';
      return deploy::exit_usage;
    }
    own.install();
    const int status = run_program(count, words, own);
    deploy::warn_of_unused_fault();
    return deploy::has_service_failed() ? deploy::exit_failed : status;
  } catch (const missing_module& e) {
    std::cerr << "starling: " << e.what() << '\n';
    return deploy::exit_usage;
  } catch (const std::exception& e) {
    if (!deploy::has_service_failed())
      std::cerr << "starling: " << optimizers::failure_text(e) << '\n';
    deploy::emit_failure(optimizers::failure_text(e), attribution_of(e));
    return deploy::exit_failed;
  }
}

int program(int count, char** words) {
  return program(count, words, {});
}

}  // namespace starling
