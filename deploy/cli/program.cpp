#include "deploy/library/program.hpp"

#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <string>

#include <CLI/CLI.hpp>

#include "actors/jobs/sandbox/cell_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/help/complaint.hpp"
#include "deploy/cli/help/program_tree.hpp"
#include "deploy/cli/privacy/compliance_commands.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "deploy/library/extension/extensions.hpp"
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

int run_program(int count, char** arguments, const extensions& own) {
  std::vector<std::string> tasks;
  for (const auto& task : own.tasks()) tasks.push_back(task.first);
  CLI::App app("Decentralised, Byzantine-tolerant machine learning over unreliable networks");
  app.name("starling");
  app.set_version_flag("--version", "starling " STARLING_VERSION, "Print the version");
  app.require_subcommand(1);
  int status = deploy::exit_success;
  deploy::add_run(app, status);
  deploy::add_node(app, status);
  deploy::add_invite(app, status);
  deploy::add_join(app, status);
  deploy::add_ban(app, status);
  deploy::add_up(app, status);
  deploy::add_status(app, status);
  deploy::add_serve(app, tasks, status);
  deploy::add_worker(app, tasks);
  deploy::add_job(app, status);
  deploy::add_coordinator(app);
  deploy::add_agent(app, tasks);
  deploy::add_ros(app);
  deploy::add_verify(app, status);
  deploy::add_decrypt(app, status);
  deploy::add_expire(app, status);
  deploy::add_standby(app, status);
  deploy::add_approve(app, status);
  deploy::add_rendezvous(app, status);
  deploy::add_keygen(app, status);
  deploy::add_provision(app, status);
  deploy::add_request(app, status);
  deploy::add_enroll(app, status);
  deploy::add_evidence(app, status);
  deploy::add_aggregate(app, status);
  deploy::add_program(app, status);
  deploy::add_predict(app, status);
  deploy::add_evaluate(app, status);
  deploy::add_generate(app, status);
  deploy::add_embed(app, status);
  deploy::add_export(app, status);
  deploy::add_describe(app, status);
  deploy::add_config(app, status);
  deploy::add_privacy(app, status);
  deploy::add_sweep(app, status);
  deploy::add_attack(app, status);
  deploy::add_simulate(app, status);
  deploy::add_bench(app, status);
  deploy::add_report(app, status);
  deploy::add_version(app, status);
  deploy::add_completion(app, status);
  deploy::add_manual(app, status);
  deploy::add_help(app, status);  // it knows those before it
  deploy::accept_home_folder(app);
  deploy::use_help_text(app);
  // After the subcommands, which would have it too.
  app.footer(
      "To get started, run `starling config quickstart -o my.yaml` and then `starling run "
      "my.yaml`. Run `starling help COMMAND` for the options of a command.\n"
      "Exit status: 0 success, 1 the operation failed, 2 invalid command line or input file.");
  try {
    app.parse(count, arguments);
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
  if (count == 6 && words[1] == actors::cell_word)
    actors::be_cell(std::span<char*, 4>(words + 2, 4), own.tasks());
  restart_with_better_blas(words);
  optimizers::use_one_blas_thread();
  deploy::filter_terminal_output();
  deploy::explain_uncaught_bad_alloc();
  try {
    own.install();
    return run_program(count, words, own);
  } catch (const std::exception& e) {
    std::cerr << "starling: " << optimizers::failure_text(e) << '\n';
    return deploy::exit_failed;
  }
}

int program(int count, char** words) {
  return program(count, words, {});
}

}  // namespace starling
