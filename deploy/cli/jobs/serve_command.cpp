#include <malloc.h>
#include <unistd.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/jobs/worker/worker_driver.hpp"
#include "deploy/library/state/key_file_driver.hpp"
#include "deploy/server/job_desk_driver.hpp"
#include "deploy/server/training_desk_driver.hpp"
#include "deploy/server/worker_pool_driver.hpp"

namespace starling::deploy {

namespace {

struct serve_arguments {
  std::string file;
  override_flags overrides;
  run_wishes wishes;
  web_options page{"127.0.0.1:7800"};
  std::string state = "runs/serve";
  std::size_t store_mb = 1024;
  std::size_t keep_seconds = 300;
  std::size_t idle_seconds = 60;
  worker_pool pool;
  std::vector<std::string> worker_words;
};

void tend_until_asked_to_end(job_desk& jobs, worker_pool& pool) {
  work_has_begun();
  for (std::string problem; !asked_to_end();
       std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
    try {
      auto counts = jobs.tend();
      pool.adjust(counts["shards_open"], counts["workers"], log_line);
      problem.clear();
    } catch (const std::exception& e) {
      if (std::exchange(problem, e.what()) != e.what()) log_line("starling: " + problem);
    }
  }
}

int serve(serve_arguments& a) try {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return refuse(overrides.error());
  heed_end_signals();
  // Or the pages of each large request are given back, and faulted in again: a third of its time.
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  ::mallopt(M_TRIM_THRESHOLD, 32 << 20);
  live_site site(a.page);
  job_desk jobs(a.state, {static_cast<std::int64_t>(a.store_mb << 20U),
                          static_cast<std::int64_t>(a.keep_seconds * 1000)});
  a.wishes.on_news = [](const run_news& news) {
    if (news.what == run_news::kind::warning) return log_line("warning: " + news.text);
    log_line((news.what == run_news::kind::problem ? "starling: " : "") + news.text);
  };
  training_desk training({a.file, *overrides, a.wishes, threads_to_use(0),
                          std::filesystem::path(a.state) / "training"},
                         site);
  if (!a.file.empty()) training.resume();
  auto routes = jobs.routes();
  std::ranges::move(training.routes(), std::back_inserter(routes));
  a.pool.command = {actors::this_program(),        "worker", "--server", site.url(), "--idle",
                    std::to_string(a.idle_seconds)};
  std::ranges::copy(a.worker_words, std::back_inserter(a.pool.command));
  site.open({routes, [&] { return jobs.overview(); }, [&] { return jobs.metrics(); }});
  log_line("page at " + site.url() + "\nsigns as " + jobs.id());
  if (!transports::names_loopback(a.page.address) && a.page.certificate.empty())
    log_line("warning: token and data travel in the clear; see --page-certificate");
  tend_until_asked_to_end(jobs, a.pool);
  site.close();
  return exit_success;
} catch (const std::runtime_error& e) {
  return refuse(e.what());
}

struct worker_arguments : worker_options {
  std::vector<std::string> urls{job_server().url};
  job_server access;
  std::string key;
  bool trainings = false;
  bool interprets = false;
};

void be_worker(worker_arguments a, const std::vector<std::string>& tasks) {
  for (const auto& url : a.urls) a.servers.push_back({url, a.access.token, a.access.authority});
  for (const auto& task : tasks) a.capabilities.push_back("task:" + task);
  if (a.trainings) a.capabilities.emplace_back("trainings");
  a.may_compile = !a.interprets;
  if (char host[65]{}; a.name.empty() && ::gethostname(host, 64) == 0)
    a.name = host + ('-' + std::to_string(::getpid()));
  const auto self = identity_of(a.key.empty() ? fresh_seeds() : seeds_of_key(a.key));
  heed_end_signals();
  work_has_begun();
  work_for(a, self, asked_to_end(), log_line);
}

}  // namespace

void add_serve(CLI::App& program, int& status) {
  auto& command =
      *program.add_subcommand("serve", "Run a server with a job queue, a REST API and a live page");
  auto a = std::make_shared<serve_arguments>();
  command
      .add_option(
          "FILE", a->file,
          "Swarm file to train or resume at startup. The REST API can start the training again")
      ->type_name("");
  add_override_flags(command, a->overrides);
  add_log_flag(command);
  add_page_flags(command, a->page);
  command
      .add_option("--metrics", a->wishes.metrics,
                  "Serve Prometheus metrics at this address while a training run is in progress")
      ->type_name("HOST:PORT");
  command
      .add_option("--state", a->state,
                  "Directory for the job queue, the server's key and the last training run. "
                  "Servers on the same machine can share it")
      ->capture_default_str()
      ->type_name("DIR");
  add_count(command, "--store-mb", a->store_mb,
            "Storage limit for modules, inputs and files, in MiB", 1, 1'000'000'000);
  add_count(command, "--keep", a->keep_seconds, "Seconds to keep a finished job before deleting it",
            1, 1'000'000'000);
  add_count(command, "--workers-max", a->pool.workers_max,
            "Maximum number of workers that the server starts on this machine", 0, 1000);
  add_count(command, "--load-mark", a->pool.load_mark,
            "Start another worker when there are more than `N` unfinished shards per worker", 0,
            1'000'000);
  add_count(command, "--idle", a->idle_seconds,
            "Idle time in seconds after which a worker started by the server exits", 1, 1'000'000);
  command
      .add_option("--worker-flag", a->worker_words,
                  "Option to pass to workers started by the server, for example "
                  "`--worker-flag=--trainings`")
      ->allow_extra_args(false)
      ->type_name("WORD");
  command.callback([a, &command, &status] {
    for (const auto& file : command["--token-file"]->results())
      a->worker_words.push_back("--token-file=" + file);
    status = serve(*a);
  });
}

void add_worker(CLI::App& program, const std::vector<std::string>& tasks) {
  auto& command =
      *program.add_subcommand("worker", "Process job shards for a job server, on one core");
  auto a = std::make_shared<worker_arguments>();
  command
      .add_option(
          "--server", a->urls,
          "URL of the job server. Additional servers that share the queue are used for failover")
      ->capture_default_str()
      ->type_name("URL");
  add_log_flag(command);
  add_client_flags(command, a->access);
  command
      .add_option("--signer", a->gateway_id,
                  "Accept only shards signed by the server with this peer id. Default: the signer "
                  "of the first shard received")
      ->check(a_peer_id())
      ->type_name("PEER");
  command
      .add_option("--key", a->key,
                  "Private key file that the worker signs with. Default: a newly generated key")
      ->type_name("FILE");
  command
      .add_option(
          "--name", a->name,
          "Worker name shown on the live page. Default: the machine's host name and the process id")
      ->type_name("NAME");
  command
      .add_option("--has", a->capabilities,
                  "Declare a capability that jobs can require with `--needs`")
      ->type_name("WORD");
  command.add_flag("--trainings", a->trainings,
                   "Also accept `run`, `sweep` and `evaluate` jobs. They are not sandboxed: anyone "
                   "who can submit jobs can run programs as this user");
  command.add_flag("--interpret", a->interprets,
                   "Always interpret modules instead of compiling them");
  add_count(command, "--memory-mb", a->memory_mb,
            "Maximum memory to offer for jobs, in MiB. With 0, all free memory is offered", 0,
            100'000'000);
  add_count(command, "--idle", a->idle_seconds,
            "Idle time in seconds after which the worker exits. With 0, it keeps running", 0,
            1'000'000);
  command.callback([a, tasks] { be_worker(*a, tasks); });
}

}  // namespace starling::deploy
