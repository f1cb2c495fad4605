#include "deploy/cli/run_command.hpp"

#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>

#include <sys/ioctl.h>
#include <unistd.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <mutex>

#include "actors/audit/manifest/manifest.hpp"
#include "actors/system/output_place_driver.hpp"
#include "deploy/cli/flags/command_registry.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/event_flag.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/cli/process/terminal_text.hpp"
#include "deploy/cli/run_folder.hpp"
#include "deploy/config/swarm_file.hpp"
#include "deploy/library/state/finished_run.hpp"
#include "deploy/library/whole_run.hpp"
#include "deploy/report/progress.hpp"
#include "deploy/report/run_json.hpp"
#include "deploy/report/run_summary.hpp"
#include "deploy/report/table_report.hpp"
#include "optimizers/registry.hpp"

namespace starling::deploy {

namespace {

progress_options terminal_options(std::size_t line_seconds_min) {
  progress_options options;
  options.line_seconds_min = static_cast<double>(line_seconds_min);
  options.terminal = isatty(STDERR_FILENO) == 1 && !logs_as_json();
  winsize size{};
  if (options.terminal && ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
    options.columns = size.ws_col;
  }
  options.elapsed = [start = std::chrono::steady_clock::now()] {
    return std::chrono::steady_clock::now() - start;
  };
  return options;
}

/// A host's folder may have the mapping of its table.
void adopt_host_mapping(const std::filesystem::path& swarm_file, swarm_options& options) {
  auto* const table = std::get_if<dataset::csv>(&options.data);
  const auto beside = absolute(swarm_file).parent_path() / "mapping.yaml";
  if (table == nullptr || !table->mapping.empty() || !exists(beside)) return;
  if (!optimizers::modules().is_foreign_mapping(beside)) table->mapping = beside;
}

/// Files first: whoever reads stdout may be gone. With the JSON on stdout, nothing else is there;
/// it also goes there where its file has no room, for it is all that is left of the run, unless
/// the run encrypts.
bool write_results(const run_arguments& a, const whole_run& done, const report_input& input) {
  bool well = true;
  const auto check = [&well](const messages::result<std::filesystem::path, std::string>& written) {
    if (!written) {
      std::cerr << "starling: " << written.error() << '\n';
      emit_failure(written.error(), {run_cause::write_failed});
    }
    well = well && written;
    return static_cast<bool>(written);
  };
  const bool json_out =
      a.json && (a.json == "-" || (!check(done.write_json()) && !done.encrypts()));
  const auto written = done.write_report();
  const std::string page =
      check(written) && !written->empty() ? std::filesystem::absolute(*written).string() : "";
  if (json_out) std::cout << run_json(input);
  if (!a.quiet) {
    if (!json_out) std::cout << summary(input.result, input.diagnosis);
    if (!page.empty()) (json_out ? std::cerr : std::cout) << "report           " << page << '\n';
  }
  if (!std::cout.flush()) {
    std::cerr << "starling: stdout cannot be written\n";
    well = false;
  }
  return well;
}

int finish(const run_arguments& a, const whole_run& done, const report_input& input) {
  const auto& result = input.result;
  const bool well = write_results(a, done, input);
  const bool stopped = result.stopped_by == stop_reason::interrupted && stopped_successfully();
  if ((a.quiet || logs_as_json()) && !result.succeeded() && !stopped) {
    std::cerr << "starling: " << ending_event(result).text << '\n';
  }
  return well && (result.succeeded() || stopped) ? exit_success : exit_failed;
}

int refuse_flag(const std::string& flag, const std::string& why) {
  return refuse(flag + ": " + why);
}

run_wishes wishes_of(const run_arguments& a) {
  return {a.metrics,    a.metrics_token, a.report,        a.resume,
          a.start_from, a.host,          &asked_to_end(), news_printer(a)};
}

const report_input& train(const run_arguments& a, const swarm_options& options, whole_run& all,
                          run_observer* others) {
  progress shown(unfiltered_stderr(), terminal_options(a.progress_seconds));
  actors::run_settings settings;
  settings.virtual_time = a.virtual_time;
  settings.threads = threads_to_use(a.threads);
  settings.interrupt = &asked_to_end();
  settings.on_round = [&](const round_report& r) {
    if (logs_as_json()) set_log_context(r.run_id, a.host ? a.host->name : "", r.round);
    if (others != nullptr) others->closed(r);
    if (!a.quiet && !options.program.enabled())
      shown.on_round(r, options.split.enabled() && !options.split.train ? 1 : options.rounds.max);
  };
  if (others != nullptr) others->begun(options, all.described());
  work_has_begun();
  const auto& input = all.run(std::move(settings));
  if (others != nullptr) others->ended(input.result);
  if (!a.quiet) shown.finish(input.result, input.diagnosis);
  return input;
}

void add_supervision_flags(CLI::App& command, run_arguments& a) {
  add_events_flag(command);
  const auto choose = [&a](const std::string& word) {
    a.checkpoints = word == "all" ? checkpoint_pace::all : checkpoint_pace::latest;
  };
  command
      .add_option_function<std::string>(
          "--background-checkpoints", choose,
          "Write checkpoints while the next round runs, and none after the last round. `latest` "
          "skips those that the disk cannot keep up with, except with privacy or secure "
          "aggregation")
      ->check(one_word_of({"all", "latest"}))
      ->needs("--report")
      ->type_name("WORD");
}

/// What a host that stops for a new list leaves to its next start.
struct list_change {
  std::mutex mutex;
  std::optional<std::vector<std::string>> absent;  ///< None: there is no new list.
};

void watch_host_list(const run_arguments& a, const auto& overrides,
                     const std::shared_ptr<list_change>& change, host_flags& host) {
  host.expects_restart = expects_restart;
  if (a.file == "-") return;
  host.read_swarm = [file = a.file, overrides,
                     set = a.defaults()]() -> std::optional<swarm_options> {
    auto read = read_swarm_file(file, overrides, set);
    if (!read) return std::nullopt;
    adopt_host_mapping(file, read->options);
    return std::move(read->options);
  };
  host.on_new_list = [change](std::vector<std::string> absent) {
    const std::scoped_lock lock(change->mutex);
    change->absent = std::move(absent);
  };
}

/// Returns the exit status; none if the host is to start again, with `a` and `so_far` as they are
/// then.
std::optional<int> run_with_present_list(run_arguments& a,
                                         std::shared_ptr<const run_result>& so_far) {
  const auto change = std::make_shared<list_change>();
  if (a.host) set_log_context("", a.host->name, 0);
  const auto overrides = swarm_overrides(a);
  if (!overrides) return refuse(overrides.error());
  auto file = read_swarm_file(a.file, *overrides, a.defaults());
  if (!file) return refuse(file.error());
  if (a.host) adopt_host_mapping(a.file, file->options);
  if (a.json && a.json != "-") {
    if (const auto why = unwritable_file(*a.json); !why.empty()) return refuse_flag("--json", why);
    actors::remove_abandoned_parts(*a.json);
  }
  if (a.exit_zero_on_stop) count_stop_as_success();
  heed_end_signals();
  if (const auto status = a.skip_finished ? skip_if_finished(a, file->options) : std::nullopt)
    return status;
  const auto folder = claim_folder_of_run(a, file->options);
  if (!folder) return refuse_flag("--report", folder.error());
  std::unique_ptr<run_observer> others;
  std::optional<whole_run> all;
  try {
    auto wishes = wishes_of(a);
    if (wishes.host) watch_host_list(a, *overrides, change, *wishes.host);
    wishes.unfinished = *folder;
    if (*folder) wishes.report = (*folder)->run_folder().string();
    wishes.restart = a.restart;
    wishes.restart_if_changed = a.restart_if_changed;
    wishes.completes_report = a.skip_finished && a.report;
    wishes.before_list_change = so_far;
    wishes.checkpoints = a.checkpoints;
    wishes.threads = a.threads;
    wishes.virtual_time = a.virtual_time;
    if (emits_events()) wishes.on_event = emit_event;
    if (a.signing_key) wishes.signing_key = *a.signing_key;
    if (a.json && a.json != "-") reject_outputs_over_inputs(file->options, wishes, *a.json);
    if (!a.replicate.list.empty() || !a.page.address.empty())
      others = module_commands().observe_run(a, wishes);
    all.emplace(file->options, actors::plug_ins(), std::move(wishes));
    if (a.json && a.json != "-") all->expect_json(*a.json);
  } catch (const invalid_swarm& e) {
    return refuse(e.key().starts_with("--") ? e.key() + ": " + e.what()
                                            : to_string(error_at(*file, e.key(), e.what())),
                  e.origin);
  }
  const auto& input = train(a, all->options(), *all, others.get());
  const auto unwritten = all->write_reputations();
  if (!unwritten.empty()) refuse(unwritten, {run_cause::write_failed});
  if (all->had_stale_checkpoint() && !asked_to_end()) {
    a.resume.reset();
    return std::nullopt;
  }
  if (change->absent && !input.result.succeeded() && !asked_to_end()) {
    const auto next = read_swarm_file(a.file, *overrides, a.defaults());
    if (next &&
        std::ranges::count(next->options.hosts.list, a.host->name, &host_options::name) == 0) {
      log_line("this host has been removed from the list of hosts");
    } else {
      log_line("the new list of hosts takes effect after round " +
               std::to_string(input.result.rounds));
      if (const auto written = all->write_report(); !written)
        refuse(written.error(), {run_cause::write_failed});
      a.host->absent = *std::move(change->absent);
      so_far = std::make_shared<const run_result>(input.result);
      a.restart = false;
      a.resume.reset();  // `checkpoint.automatic` finds the latest
      return std::nullopt;
    }
  }
  const int status = finish(a, *all, input);
  return unwritten.empty() ? status : exit_failed;
}

}  // namespace

std::function<void(const run_news&)> news_printer(const run_arguments& a) {
  return [quiet = a.quiet](const run_news& news) {
    const bool lost_host = logs_as_json() && event_of(news).what == run_event::kind::host_lost;
    if (news.what == run_news::kind::warning || lost_host) return log_line("warning: " + news.text);
    if (news.what == run_news::kind::problem) {
      std::cerr << "starling: " + news.text + '\n';  // in one piece: any thread may call
    } else if (!quiet || !news.host.empty() || news.moves_files) {
      std::cerr << news.text + '\n';
    }
  };
}

std::optional<int> skip_if_finished(run_arguments& a, swarm_options as_run) {
  if (as_run.program.enabled() && as_run.program.hash.empty()) {
    return refuse_flag("--skip-finished", "it recognises a federated program by program.hash");
  }
  if (std::error_code missing;
      a.report && exists(std::filesystem::path(*a.report) / actors::expiry_file, missing)) {
    return refuse_flag(
        "--skip-finished",
        "the run in " + *a.report +
            " has expired, so it cannot be compared; for a new run, name another --report");
  }
  if (a.start_from)
    optimizers::modules().adopt_start_folder(*a.start_from, as_run.model, as_run.data);
  auto wishes = wishes_of(a);
  if (a.signing_key) wishes.signing_key = *a.signing_key;
  const auto earlier = find_earlier_result(as_run, files_of_process(wishes));
  if (earlier.what == earlier_result::kind::none) return std::nullopt;
  if (earlier.what == earlier_result::kind::finished) {
    log_line(earlier.text);
    return exit_success;
  }
  if (a.resume && !a.restart_if_changed) {
    return refuse("--resume: " + earlier.text + "; --restart-if-changed begins a new run",
                  {run_cause::other_checkpoint});
  }
  log_line("warning: a new run begins: " + earlier.text);
  a.resume.reset();
  return std::nullopt;
}

messages::result<std::vector<override_value>, config_error> swarm_overrides(
    const run_arguments& a) {
  if (a.is_plan) return std::vector<override_value>();
  auto overrides = collect_overrides(a.overrides);
  if (!overrides) return overrides;
  return with_script_flags(a.script, a.file, *std::move(overrides));
}

int run(const run_arguments& a) {
  std::shared_ptr<const run_result> so_far;
  for (auto arguments = a;;) {
    if (const auto status = run_with_present_list(arguments, so_far)) return *status;
  }
}

void add_run_flags(CLI::App& command, run_arguments& a) {
  command
      .add_option("FILE", a.file,
                  "Swarm file (YAML), or `-` for stdin. See `docs/reference/swarm-file.md`")
      ->required()
      ->type_name("");
  add_more_run_flags(command, a);
  add_script_flags(command, a.script);
}

void add_more_run_flags(CLI::App& command, run_arguments& a) {
  add_override_flags(command, a.overrides);
  command
      .add_option("--threads", a.threads,
                  "Number of threads that run the actors. Default: one per core")
      ->check(whole_number(1, 1024))
      ->type_name("N");
  command
      .add_option("--json", a.json, "Write the result as JSON to this file, or to stdout with `-`")
      ->type_name("OUT");
  command
      .add_option("--report", a.report,
                  "Write `run.json`, `rounds.csv`, `audit.jsonl`, `report.html`, the model or "
                  "objective, an audit log and a signed manifest to this folder. Default of "
                  "`starling run`: a new folder below `runs/`, or the one of its unfinished run")
      ->type_name("DIR");
  command
      .add_option("--metrics", a.metrics,
                  "Serve Prometheus metrics at this address during the run. Port 0 selects a free "
                  "port and prints it")
      ->type_name("HOST:PORT");
  add_metrics_token_flag(command, a.metrics_token);
  command
      .add_option("--resume", a.resume,
                  "Resume from this checkpoint of the same swarm, instead of the run's own")
      ->type_name("FILE");
  command
      .add_option("--start-from", a.start_from,
                  "Initialise the model from an earlier run, given as its run folder or its "
                  "`model.safetensors`, or from a Hugging Face folder of GPT-2 with its tokenizer. "
                  "A script also takes a folder that Transformers or PEFT has saved. "
                  "A search starts from the best point in the run folder")
      ->type_name("MODEL");
  command
      .add_option(
          "--progress", a.progress_seconds,
          "Minimum interval between progress lines when stderr is not a terminal. The first and "
          "last rounds are always printed, and 0 prints every round. Default: `3`")
      ->check(whole_number(0, 86'400))
      ->type_name("SECONDS");
  command.add_flag("--quiet", a.quiet, "Do not print progress on stderr or the summary on stdout");
  command.add_flag(
      "--skip-finished", a.skip_finished,
      "Exit immediately with status 0 if the `--report` folder, or else the `--resume` "
      "checkpoint shows that this run has already finished, with the same script and data");
  command.add_flag("--restart-if-changed", a.restart_if_changed,
                   "Start a new run if the checkpoint has settings that a run cannot change, "
                   "instead of exiting with status 2");
  command
      .add_flag("--restart", a.restart,
                "Start a new run although an unfinished one exists. Its checkpoint is kept")
      ->excludes("--resume");
  command.add_flag("--exit-zero-on-stop", a.exit_zero_on_stop,
                   "Exit with status 0 instead of 1 when a signal stops the run. Use this under a "
                   "service manager");
  add_supervision_flags(command, a);
  add_log_flag(command);
  add_page_flags(command, a.page);
  command.footer(
      "Ctrl-C, SIGTERM, SIGUSR1, SIGUSR2 or closing the terminal stops the run, writes the results "
      "so far and exits "
      "with status 1. Another signal at least one second later terminates the program "
      "immediately.\n"
      "Options take precedence over environment variables such as `STARLING_ROUNDS_MAX=20`, which "
      "take precedence over the swarm file.");
}

void add_run(CLI::App& program, int& status) {
  auto* command = program.add_subcommand("run", "Run a swarm in a single process");
  auto a = std::make_shared<run_arguments>();
  add_run_flags(*command, *a);
  add_rehearsal_flag(*command, a->script);
  command->add_flag("--no-report", a->no_report, "Leave no run folder, and so no model")
      ->excludes("--report");
  command
      ->add_option("--key", a->signing_key,
                   "Sign the `--report` folder with this private key file, created by `starling "
                   "keygen`. Default: a one-time key")
      ->type_name("FILE");
  command->add_flag("--virtual-time", a->virtual_time,
                    "Run on one thread with a simulated clock, so that the same seed always gives "
                    "the same trace");
  command->callback([a, &status] { status = run(*a); });
}

}  // namespace starling::deploy
