// A program of the user's as the command of a host that `starling up` starts.
#include <iostream>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/run_command.hpp"
#include "deploy/cli/run_folder.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/program.hpp"
#include "deploy/library/training.hpp"
#include "messages/assertion.hpp"

namespace starling {

namespace deploy {

struct host_command {
  /// The program's own listeners stay.
  static void apply_flags(const run_arguments& a, const host_flags& host, training& run) {
    run.as_host(host.name, host).stop_when(asked_to_end());
    if (a.report) run.report(*a.report);
    if (a.metrics) run.metrics(*a.metrics);
    if (a.resume) run.resume(*a.resume);
    if (a.start_from) run.start_from(*a.start_from);
    if (a.threads > 0) run.threads(a.threads);
    auto& wishes = run.wishes_;
    wishes.restart_if_changed = a.restart_if_changed;
    wishes.restart = a.restart;
    wishes.metrics_token = a.metrics_token;
    const auto folder = claim_folder_of_run(a, run.options());
    if (!folder) throw invalid_swarm("--report", folder.error());
    wishes.unfinished = *folder;
    wishes.completes_report = a.skip_finished && a.report;
    if (!wishes.on_news) wishes.on_news = news_printer(a);
    wishes.on_event = [own = std::move(wishes.on_event)](const run_event& event) {
      if (event.what == run_event::kind::working) work_has_begun();
      if (own) own(event);
    };
  }
};

namespace {

actors::round_callback round_logger(const run_arguments& a, const std::string& host,
                                    std::uint64_t rounds) {
  return [a, host, rounds,
          due = std::chrono::steady_clock::time_point()](const round_report& closed) mutable {
    set_log_context(closed.run_id, host, closed.round);
    const auto now = std::chrono::steady_clock::now();
    if (a.quiet || (now < due && closed.round < rounds)) return;
    due = now + std::chrono::seconds(a.progress_seconds);
    log_line("round " + std::to_string(closed.round) + '/' + std::to_string(rounds));
  };
}

int run_embedded_host(run_arguments a, const training_maker& make) {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return refuse(overrides.error());
  const auto file = read_swarm_file(a.file, *overrides);
  if (!file) return refuse(file.error());
  if (a.exit_zero_on_stop) count_stop_as_success();
  heed_end_signals();
  STARLING_ASSERT(a.host.has_value(), "the command of a host has no host");
  auto& host = *a.host;
  host.expects_restart = expects_restart;
  try {
    auto run = make(file->options);
    if (const auto status = a.skip_finished ? skip_if_finished(a, run.options()) : std::nullopt)
      return *status;
    host_command::apply_flags(a, host, run);
    run.on_round(round_logger(a, host.name, run.options().rounds.max));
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
  for (const char* flag :
       {"--json", "--events", "--background-checkpoints", "--page", "--script", "--module",
        "--arguments", "--config", "--ranks", "--replicate", "--plan"}) {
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
