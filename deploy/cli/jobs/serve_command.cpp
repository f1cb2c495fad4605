#include <dlfcn.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "actors/jobs/worker/runtime/local_workers_driver.hpp"
#include "actors/system/network_storage_driver.hpp"
#include "deploy/cli/flags/log_lines.hpp"
#include "deploy/cli/flags/service_flags.hpp"
#include "deploy/cli/process/end_signals.hpp"
#include "deploy/cli/process/own_process.hpp"
#include "deploy/library/state/token_file_driver.hpp"
#include "deploy/server/jobs/job_api_driver.hpp"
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
  std::size_t expire_seconds = 86'400;
  std::size_t own_workers = 0;
  std::size_t idle_seconds = 60;
  worker_pool pool;
  std::vector<std::string> worker_words;
  std::vector<std::string> tasks;  ///< The native tasks of this program.
};

std::unique_ptr<actors::job_service> start_job_service(const serve_arguments& a,
                                                       messages::identity_seeds seeds) {
  return std::make_unique<actors::job_service>(
      actors::job_service_options{.directory = a.state,
                                  .seeds = std::move(seeds),
                                  .store_bytes_max = std::uint64_t{a.store_mb} << 20U,
                                  .keep = std::chrono::seconds(a.keep_seconds),
                                  .expire = std::chrono::seconds(a.expire_seconds),
                                  .log = log_line});
}

/// OpenBLAS starts a thread for each core when it is loaded, and again if it needs them later.
void stop_idle_blas_threads() {
  if (void* stop = ::dlsym(RTLD_DEFAULT, "blas_thread_shutdown_"))
    reinterpret_cast<int (*)()>(stop)();
}

/// A file without a name, so that the token is on no disk and ends with this process.
actors::descriptor token_in_memory(const std::string& token) {
  actors::descriptor file(::memfd_create("worker-token", MFD_CLOEXEC));
  if (!file.open() || ::fchmod(file.number(), S_IRUSR) != 0 ||
      ::write(file.number(), token.data(), token.size()) != std::ssize(token))
    throw std::system_error(errno, std::generic_category(), "a token for workers");
  return file;
}

std::vector<std::string> pool_command(const serve_arguments& a, const std::string& url,
                                      const actors::descriptor& token) {
  std::vector<std::string> words{actors::this_program(),        "worker", "--server", url, "--idle",
                                 std::to_string(a.idle_seconds)};
  if (token.open()) {
    words.push_back("--token-file=/proc/" + std::to_string(::getpid()) + "/fd/" +
                    std::to_string(token.number()));
  }
  std::ranges::copy(a.worker_words, std::back_inserter(words));
  return words;
}

actors::worker_process_options own_worker_options(const serve_arguments& a) {
  actors::worker_process_options options{.name = "server", .log = log_line};
  for (const auto& task : a.tasks) options.capabilities.push_back("task:" + task);
  return options;
}

/// Servers that share a state directory must not replace each other's checkpoints and models.
locked_directory training_directory(const serve_arguments& a) {
  const auto usual = std::filesystem::path(a.state) / "training";
  if (a.file.empty()) return {usual};
  auto own = lock_free_directory(usual);
  if (own.path != usual) {
    log_line("warning: another server trains in " + usual.string() + ", so this one uses " +
             own.path.string());
  }
  return own;
}

void warn_of_unused_flags(const CLI::App& command, const serve_arguments& a) {
  const auto warn = [&](std::initializer_list<std::string> flags, const char* without) {
    for (const auto& flag : flags) {
      if (command.count(flag) > 0)
        log_line("warning: " + flag + " has no effect without " + without);
    }
  };
  if (a.file.empty()) warn({"--set", "--seed", "--metrics"}, "a swarm file");
  if (a.pool.workers_max == 0) warn({"--worker-flag", "--idle", "--load-mark"}, "--workers-max");
}

void run_until_signal(serve_arguments& a, job_api& jobs) {
  work_has_begun();
  if (const auto warning = actors::network_storage_warning(a.state); !warning.empty())
    log_line("warning: " + warning);
  bool is_standby = jobs.service() == nullptr;
  if (is_standby) {
    log_line("stands by: another server runs the queue in " + a.state +
             "; --store-mb, --keep, --expire and --workers apply once this one takes over");
  }
  std::optional<actors::local_workers> own_workers;
  for (std::string problem; !asked_to_end();
       std::this_thread::sleep_for(std::chrono::milliseconds(250))) {
    try {
      jobs.update();
      if (auto* service = jobs.service()) {
        if (std::exchange(is_standby, false)) log_line("has taken over the queue in " + a.state);
        if (a.own_workers > 0 && !own_workers)
          own_workers.emplace(service->system(), service->peer(), a.own_workers,
                              own_worker_options(a));
      }
      if (a.pool.workers_max > 0) {
        const auto counts = jobs.counts();
        a.pool.adjust(counts.at("shards_open"), counts.at("workers"),
                      counts.at("needs_another_worker"), log_line);
      }
      problem.clear();
    } catch (const std::exception& e) {
      if (std::exchange(problem, e.what()) != e.what()) log_line("starling: " + problem);
    }
  }
}

int serve(serve_arguments& a) try {
  const auto overrides = collect_overrides(a.overrides);
  if (!overrides) return refuse(overrides.error());
  a.page.state_folder = a.state;
  actors::descriptor pool_token;
  if (a.pool.workers_max > 0) {
    if (a.page.worker_token.empty()) a.page.worker_token = fresh_token();
    pool_token = token_in_memory(a.page.worker_token);
  }
  heed_end_signals();
  // Or the pages of each large request are given back, and faulted in again: a third of its time.
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  ::mallopt(M_TRIM_THRESHOLD, 32 << 20);
  stop_idle_blas_threads();
  transports::raise_open_files_limit();
  live_site site(a.page);
  job_api jobs(a.state, std::bind_front(start_job_service, std::cref(a)));
  a.wishes.on_news = [](const run_news& news) {
    if (news.what == run_news::kind::warning) return log_line("warning: " + news.text);
    log_line((news.what == run_news::kind::problem ? "starling: " : "") + news.text);
  };
  const auto directory = training_directory(a);
  training_desk training({a.file, *overrides, a.wishes, threads_to_use(0), directory.path}, site);
  if (!a.file.empty()) training.resume();
  auto routes = jobs.routes();
  std::ranges::move(training.routes(), std::back_inserter(routes));
  a.pool.command = pool_command(a, site.url(), pool_token);
  site.open({routes, [&] { return jobs.overview(); }, [&] { return jobs.metrics(); },
             [&] { jobs.check_ready(); }});
  log_line("page at " + site.url() + "\nsigns as " + jobs.id() +
           site.token_notice(logs_to_terminal()));
  if (!transports::names_loopback(a.page.address) && a.page.certificate.empty())
    log_line("warning: token and data travel in the clear; see --page-certificate");
  run_until_signal(a, jobs);
  jobs.stop();
  site.close();
  return exit_success;
} catch (const std::runtime_error& e) {
  return refuse(e.what());
}

void add_queue_flags(CLI::App& command, serve_arguments& a) {
  command
      .add_option(
          "--state", a.state,
          "Folder for the job queue, the server's key and token, its bans and the last training "
          "run. Servers on the same machine can share it")
      ->capture_default_str()
      ->type_name("DIR");
  add_count(command, "--store-mb", a.store_mb,
            "Storage limit for modules, inputs and files, in MiB. New jobs are rejected while "
            "results that nobody has fetched take half as much",
            1, 1'000'000'000);
  add_count(command, "--keep", a.keep_seconds,
            "Seconds to keep a finished job after it has been fetched", 1, 1'000'000'000);
  add_count(command, "--expire", a.expire_seconds,
            "Seconds that a job may wait for workers before it fails. With 0, it waits forever", 0,
            1'000'000'000);
}

void add_own_worker_flags(CLI::App& command, serve_arguments& a) {
  add_count(command, "--workers", a.own_workers,
            "Number of workers that run inside the server's process", 0, 1000);
  add_count(command, "--workers-max", a.pool.workers_max,
            "Maximum number of worker processes that the server starts on this machine", 0, 1000);
  add_count(command, "--load-mark", a.pool.load_mark,
            "Start another worker when there are more than `N` unfinished shards per worker", 0,
            1'000'000);
  add_count(command, "--idle", a.idle_seconds,
            "Idle time in seconds after which a worker process started by the server exits", 1,
            1'000'000);
  command
      .add_option("--worker-flag", a.worker_words,
                  "Option to pass to worker processes started by the server, for example "
                  "`--worker-flag=--trainings`")
      ->allow_extra_args(false)
      ->type_name("WORD");
}

}  // namespace

void add_serve(CLI::App& program, const std::vector<std::string>& tasks, int& status) {
  auto& command =
      *program.add_subcommand("serve", "Run a server with a job queue, a REST API and a live page");
  auto a = std::make_shared<serve_arguments>();
  a->tasks = tasks;
  command
      .add_option(
          "FILE", a->file,
          "Swarm file to train or resume at startup. The REST API can start the training again")
      ->type_name("");
  add_override_flags(command, a->overrides);
  add_log_flag(command);
  add_page_flags(command, a->page);
  add_worker_token_flag(command, a->page);
  command
      .add_option("--metrics", a->wishes.metrics,
                  "Serve Prometheus metrics at this address while a training run is in progress")
      ->type_name("HOST:PORT");
  add_metrics_token_flag(command, a->wishes.metrics_token);
  add_queue_flags(command, *a);
  add_own_worker_flags(command, *a);
  command.callback([a, &command, &status] {
    warn_of_unused_flags(command, *a);
    status = serve(*a);
  });
}

}  // namespace starling::deploy
