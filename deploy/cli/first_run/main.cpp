#include <cstdlib>
#include <exception>
#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "optimizers/core/kernels/blas.hpp"

int main(int count, char** words) {
  using namespace starling::deploy;
  open_standard_streams();
  if (const auto kernel = starling::optimizers::better_blas_kernel()) {
    setenv("OPENBLAS_CORETYPE", kernel->c_str(), 1);
    start_again(words);
  }
  filter_terminal_output();
  CLI::App app("The command `run` of starling");
  app.require_subcommand(1);
  int status = exit_success;
  add_run(app, status);
  try {
    app.parse(count, words);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? exit_success : exit_usage;
  } catch (const std::exception& e) {
    std::cerr << "starling: " << e.what() << '\n';
    return exit_failed;
  }
  return status;
}
