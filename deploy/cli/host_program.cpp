// A program of the user's as the command of a host that `starling up` starts.
#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/program.hpp"
#include "deploy/library/state/finished_run.hpp"
#include "deploy/library/training.hpp"

namespace starling {

namespace deploy {

namespace {

void follow_event(const run_event& event) {
  if (event.what == run_event::kind::working) work_has_begun();
  if (event.what == run_event::kind::ended || event.text.empty()) return;
  log_line(event.what == run_event::kind::warning ? "warning: " + event.text : event.text);
}

void apply_host_flags(const run_arguments& a, training& run) {
  run.as_host(a.host->name, *a.host).stop_when(asked_to_end());
  if (a.report) run.report(*a.report);
  if (a.metrics) run.metrics(*a.metrics);
  if (a.resume) run.resume(*a.resume);
  if (a.start_from) run.start_from(*a.start_from);
  if (a.threads > 0) run.threads(a.threads);
  run.on_event(follow_event);
  run.on_round([host = a.host->name, rounds = run.options().rounds.max,
                due = std::chrono::steady_clock::time_point()](const round_report& closed) mutable {
    set_log_context(closed.run_id, host, closed.round);
    const auto now = std::chrono::steady_clock::now();
    if (now < due && closed.round < rounds) return;
    due = now + std::chrono::seconds(3);
    log_line("round " + std::to_string(closed.round) + '/' + std::to_string(rounds));
  });
}

int run_embedded_host(run_arguments a, const training_maker& make) {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return refuse(overrides.error());
  const auto file = read_swarm_file(a.file, *overrides);
  if (!file) return refuse(file.error());
  if (a.exit_zero_on_stop) count_stop_as_success();
  heed_end_signals();
  a.host->expects_restart = expects_restart;
  try {
    auto run = make(file->options);
    if (const auto note = finished_before(run.options(), a.report, std::nullopt);
        note && a.skip_finished) {
      log_line(*note);
      return exit_success;
    }
    apply_host_flags(a, run);
    const auto result = run.run();
    if (result.succeeded() || stopped_successfully()) return exit_success;
    return refuse(ending_event(result).text, exit_failed);
  } catch (const invalid_swarm& e) {
    return refuse(error_at(*file, e.key(), e.what()));
  }
}

}  // namespace

}  // namespace deploy

int host_program(int count, char** words, const training_maker& make) try {
  CLI::App app("One host of a swarm, with a training of this program");
  app.require_subcommand(1);
  int status = deploy::exit_success;
  auto& command = deploy::add_node_command(
      app, status, [&](const auto& a) { return deploy::run_embedded_host(a, make); });
  for (const char* flag : {"--json", "--events", "--background-checkpoints", "--page", "--script",
                           "--module", "--arguments", "--config", "--ranks", "--replicate"}) {
    command.get_option(flag)->each([flag](const std::string& /*value*/) {
      throw CLI::ValidationError(flag, "only the program `starling` has this flag");
    });
  }
  try {
    app.parse(count, words);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? deploy::exit_success : deploy::exit_usage;
  }
  return status;
} catch (const std::exception& e) {
  return deploy::refuse(e.what(), deploy::exit_failed);
}

}  // namespace starling
