#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/jobs/worker/runtime/remote_worker_driver.hpp"
#include "actors/metrics/metric_text_driver.hpp"
#include "actors/metrics/metrics_page_driver.hpp"
#include "actors/system/scheduling_driver.hpp"
#include "deploy/cli/flags/commands.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/fleet/metrics_flag.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/jobs/job_client_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"

namespace starling::deploy {

namespace {

struct worker_flags {
  actors::worker_process_options process;
  std::vector<std::string> urls{job_server().url};
  job_server access;
  std::string ticket;
  std::string key;
  std::string signer;
  std::string metrics;
  std::size_t idle_seconds = 0;
  bool trainings = false;
  bool interprets = false;
};

actors::peer_ticket read_worker_ticket(const std::string& path) {
  // The word is not repeated in the error, because a ticket is a secret.
  if (path.starts_with("starling-ticket-1:"))
    throw CLI::ValidationError("--ticket", "give the name of a file that contains the ticket");
  if (std::error_code unknown;
      std::filesystem::is_regular_file(path, unknown) && std::filesystem::is_empty(path, unknown))
    throw CLI::ValidationError("--ticket", path + " is empty");
  const auto text = read_passphrase(path);
  if (!text) throw CLI::ValidationError("--ticket", text.error());
  auto ticket = actors::parse_peer_ticket(*text);
  if (!ticket) throw CLI::ValidationError("--ticket", path + ": " + ticket.error());
  return *std::move(ticket);
}

actors::remote_worker_options worker_options_of(const worker_flags& flags,
                                                const std::vector<std::string>& tasks) {
  actors::remote_worker_options options{flags.process, flags.urls, flags.access.token,
                                        flags.access.authority};
  auto& process = options.process;
  for (const auto& task : tasks) process.capabilities.push_back("task:" + task);
  if (flags.trainings) process.capabilities.emplace_back(actors::trainings_capability);
  process.may_compile = !flags.interprets;
  process.log = log_line;
  if (!flags.ticket.empty()) options.ticket = read_worker_ticket(flags.ticket);
  if (!flags.key.empty())
    options.identity = std::make_shared<messages::identity>(identity_of(seeds_of_key(flags.key)));
  options.signer = messages::octets_from_hex<messages::peer_id>(flags.signer);
  options.idle_max = std::chrono::seconds(flags.idle_seconds);
  return options;
}

void run_worker(const worker_flags& flags, const std::vector<std::string>& tasks) {
  auto options = worker_options_of(flags, tasks);
  const auto page = open_metrics_page(flags.metrics);
  if (page) {
    options.on_connection = [&page](bool connected) {
      page->set_ready(connected);
      page->show_text([connected] {
        return actors::metric_text("starling_worker_connected",
                                   "1 while the worker is connected to its server.",
                                   connected ? 1 : 0);
      });
    };
    options.on_connection(false);
  }
  actors::schedule_as_batch_work();
  heed_end_signals();
  work_has_begun();
  try {
    actors::run_remote_worker(options, asked_to_end());
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError(error.what());
  }
}

void add_worker_connection_flags(CLI::App& command, worker_flags& flags) {
  command
      .add_option(
          "--server", flags.urls,
          "URL of the job server. Additional servers that share the queue are used for failover")
      ->capture_default_str()
      ->type_name("URL");
  add_log_flag(command);
  add_metrics_flag(command, flags.metrics);
  add_client_flags(command, flags.access);
  command
      .add_option("--signer", flags.signer,
                  "Work only for the server with this peer id. Default: the first server reached")
      ->check(a_peer_id())
      ->type_name("PEER");
  command
      .add_option("--key", flags.key,
                  "Private key file that the worker signs with. Default: a newly generated key")
      ->type_name("FILE");
  command
      .add_option("--ticket,--ticket-file", flags.ticket,
                  "File (mode 0600) with a ticket from `starling job invite`, which replaces the "
                  "token and the key")
      ->excludes("--key", "--token-file")
      ->type_name("FILE");
}

}  // namespace

void add_worker(CLI::App& program, const std::vector<std::string>& tasks) {
  auto& command =
      *program.add_subcommand("worker", "Process job shards for a job server, on one core");
  auto flags = std::make_shared<worker_flags>();
  add_worker_connection_flags(command, *flags);
  command
      .add_option(
          "--name", flags->process.name,
          "Worker name shown on the live page. Default: the machine's host name and the process id")
      ->type_name("NAME");
  command
      .add_option("--has", flags->process.capabilities,
                  "Declare a capability that jobs can require with `--needs`")
      ->type_name("WORD");
  command.add_flag("--trainings", flags->trainings,
                   "Also accept `run`, `sweep` and `evaluate` jobs. They are not sandboxed: anyone "
                   "who can submit jobs can run programs as this user");
  command.add_flag("--interpret", flags->interprets,
                   "Always interpret modules instead of compiling them");
  add_count(command, "--memory-mb", flags->process.memory_mb,
            "Maximum memory to offer for jobs, in MiB. With 0, all free memory is offered", 0,
            100'000'000);
  add_count(command, "--idle", flags->idle_seconds,
            "Idle time in seconds after which the worker exits. With 0, it keeps running", 0,
            1'000'000);
  command.callback([flags, tasks] { run_worker(*flags, tasks); });
}

}  // namespace starling::deploy
