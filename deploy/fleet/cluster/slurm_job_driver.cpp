#include "deploy/fleet/cluster/slurm_job_driver.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <thread>

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/cluster/tool_driver.hpp"
#include "deploy/fleet/schedulers/start_files.hpp"
#include "deploy/library/state/token_file_driver.hpp"
#include "deploy/report/run_directory.hpp"

namespace starling::deploy {

namespace {

using record_json = nlohmann::ordered_json;
using stage = host_progress::stage;

/// What the batch step tells all tasks; one byte each.
enum class task_order : char { start = 's', stop = 'q' };

std::atomic<bool> is_told_to_end{false};
std::atomic<bool> is_warned_of_limit{false};

extern "C" void on_slurm_signal(int signal) {
  (signal == SIGUSR1 || signal == SIGUSR2 ? is_warned_of_limit : is_told_to_end).store(true);
}

void note_slurm_signals() {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1, SIGUSR2})
    std::signal(signal, on_slurm_signal);
  std::signal(SIGPIPE, SIG_IGN);
}

std::string slurm_variable(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr)
    throw std::runtime_error(std::string(name) + " is not set; `starling up --on slurm` runs this");
  return value;
}

std::filesystem::path start_folder(const cluster_run& run, std::size_t host) {
  return run.folder / "start" / run.hosts[host];
}

/// A free port that the kernel gives to nobody else, while the host can still listen on it.
class reserved_port {
 public:
  reserved_port() : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    auto* const generic = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    const int yes = 1;
    if (::bind(socket_.number(), generic, size) != 0 ||
        ::setsockopt(socket_.number(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) != 0 ||
        ::getsockname(socket_.number(), generic, &size) != 0)
      throw std::system_error(errno, std::generic_category(), "no free port");
    number_ = ntohs(address.sin_port);
  }
  [[nodiscard]] std::string number() const { return std::to_string(number_); }

 private:
  actors::descriptor socket_;
  std::uint16_t number_ = 0;
};

/// Waits a tenth of a second. The end of the input counts as `stop`.
std::optional<task_order> next_task_order() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  char byte = '\n';
  if (::poll(&input, 1, 100) <= 0) return std::nullopt;
  if (::read(STDIN_FILENO, &byte, 1) <= 0) return task_order::stop;
  return byte == '\n' ? std::nullopt : std::optional(static_cast<task_order>(byte));
}

/// Returns the host's exit status, and whether it was asked to stop.
std::pair<int, bool> supervise_host(const std::vector<std::string>& words) {
  auto host = actors::child::start(words, actors::child::lifetime::starting_thread);
  if (!host) throw std::runtime_error(host.error());
  (*host)->end_input();
  bool is_stopped = false;
  while (!(*host)->ended()) {
    if (is_stopped) {
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    } else if (next_task_order() == task_order::stop || is_told_to_end || is_warned_of_limit) {
      is_stopped = true;
      (*host)->ask_to_end();
    }
  }
  const int status = (*host)->ended().value_or(0);
  // Slurm signals the processes of a task one after the other.
  if (status != 0 && !is_stopped) std::this_thread::sleep_for(std::chrono::milliseconds(300));
  return {status, is_stopped || is_told_to_end || is_warned_of_limit};
}

class batch_step {
 public:
  explicit batch_step(const cluster_run& run)
      : run_(run),
        record_(read_job_record(run)),
        addresses_(run.hosts.size()),
        metrics_(run.hosts.size()) {
    const char* restarts = std::getenv("SLURM_RESTART_COUNT");
    record_.hosts.assign(
        run.hosts.size(),
        {.now = stage::queued,
         .restarts = restarts != nullptr ? std::strtoul(restarts, nullptr, 10) : 0});
  }

  int run(const std::string& own_program) {
    write_record();
    run_tasks(own_program);
    const bool is_ended_by_slurm = is_told_to_end || !is_job_running();
    for (auto& host : record_.hosts) {
      if (host.has_ended()) continue;
      host.now = is_ended_by_slurm || is_stopping_ ? stage::stopped : stage::failed;
      if (host.now == stage::failed)
        host.reason = "its task has ended without a word; see slurm.log";
    }
    const auto next = is_ended_by_slurm
                          ? job_step::end
                          : after_start(record_.hosts, was_warned_ || is_warned_of_limit,
                                        closed_rounds(), record_.history);
    for (auto& host : record_.hosts) {
      if (next != job_step::give_up_for_lack_of_time) break;
      host.now = stage::failed;
      host.reason =
          "twice no round has closed before the time limit; raise it with --sbatch=--time=";
    }
    write_record();
    if (next == job_step::requeue)
      run_tool({"scontrol", "requeue", slurm_variable("SLURM_JOB_ID")});
    return std::ranges::count(record_.hosts, stage::succeeded, &host_progress::now) > 0 ? 0 : 1;
  }

 private:
  void run_tasks(const std::string& own_program) {
    std::vector<std::string> words{"srun",
                                   "--ntasks=" + std::to_string(run_.hosts.size()),
                                   "--kill-on-bad-exit=1",
                                   "--wait=0",
                                   "--input=all",
                                   "--export=ALL"};
    if (const char* cpus = std::getenv("SLURM_CPUS_PER_TASK"))
      words.push_back(std::string("--cpus-per-task=") + cpus);
    words.insert(words.end(), {own_program, "slurm-job", run_.folder.string(), "--task"});
    auto started = actors::child::start(words);
    if (!started) throw std::runtime_error(started.error());
    tasks_ = *std::move(started);
    run_watch watch;
    std::string said;
    for (bool has_more = true; has_more;) {
      const bool had_ended = tasks_->ended().has_value();
      await_output(*tasks_, 100);
      const auto out = tasks_->read_out();
      const auto problems = tasks_->read_err();
      std::cerr << problems << std::flush;
      for (const auto& line : take_lines(said += out)) hear(line);
      const bool must_stop = is_told_to_end || is_warned_of_limit || was_warned_ ||
                             watch.is_over(record_.hosts, std::chrono::steady_clock::now());
      if (must_stop && !std::exchange(is_stopping_, true)) tell(task_order::stop);
      has_more = !had_ended || !out.empty() || !problems.empty();
    }
  }

  void tell(task_order order) { tasks_->send(std::string{static_cast<char>(order), '\n'}); }

  /// A site's task prolog may print too.
  void hear(const std::string& line) {
    const auto said = record_json::parse(line, nullptr, false);
    const auto number = said.is_object() ? said.value("host", SIZE_MAX) : SIZE_MAX;
    if (number >= record_.hosts.size()) {
      std::cerr << line << '\n';
      return;
    }
    auto& host = record_.hosts[number];
    if (said.contains("status")) {
      host.status = said["status"].get<int>();
      host.now = host.status == 0               ? stage::succeeded
                 : said.value("stopped", false) ? stage::stopped
                                                : stage::failed;
      was_warned_ = was_warned_ || said.value("warned", false);
    } else {
      host.now = stage::running;
      host.place = said.value("machine", "");
      addresses_[number] = host.place + ':' + said.value("port", "");
      metrics_[number] = host.place + ':' + said.value("metrics", "");
      if (std::ranges::count(addresses_, "") == 0 && !is_stopping_) start_hosts();
    }
    if (host.has_ended() || std::ranges::count(addresses_, "") == 0) write_record();
  }

  void start_hosts() {
    const auto hosts = provision_at(run_, addresses_);
    for (std::size_t i = 0; i < run_.hosts.size(); ++i) {
      for (const auto& file : start_files(hosts, hosts.hosts[i], false))
        write_private_file(start_folder(run_, i) / file.name, file.content);
      create_directories(run_.host_folder(i));
    }
    if (run_.serves_metrics) write_scrape_targets();
    tell(task_order::start);
  }

  void write_scrape_targets() const {
    const auto token = stored_token(run_.metrics_token_file());
    auto targets = record_json::array();
    for (std::size_t i = 0; i < run_.hosts.size(); ++i) {
      record_json labels{{"instance", run_.hosts[i]}, {"swarm", run_.name}};
      if (!run_.has_given_metrics_token) labels["__param_token"] = token;
      targets.push_back({{"targets", record_json::array({metrics_[i]})}, {"labels", labels}});
    }
    write_private_file(scrape_targets_file(run_), targets.dump(2) + '\n',
                       run_.has_given_metrics_token ? 0644 : 0600);
  }

  /// A job that was cancelled must not requeue itself.
  static bool is_job_running() {
    try {
      return run_tool({"squeue", "--noheader", "--format=%T",
                       "--jobs=" + slurm_variable("SLURM_JOB_ID")}) == "RUNNING\n";
    } catch (const std::runtime_error&) {
      return true;
    }
  }

  [[nodiscard]] std::uint64_t closed_rounds() const {
    std::uint64_t rounds = 0;
    for (std::size_t i = 0; i < run_.hosts.size(); ++i) {
      if (const auto report = read_run_directory(run_.host_folder(i) / "report"))
        rounds = std::max(rounds, report->result.rounds);
    }
    return rounds;
  }

  void write_record() const {
    const auto& history = record_.history;
    record_json stored{{"crashes", history.crashes},
                       {"idle_starts", history.idle_starts},
                       {"rounds", history.rounds}};
    for (const auto& host : record_.hosts) {
      stored["hosts"].push_back({{"state", host.stage_name()},
                                 {"machine", host.place},
                                 {"reason", host.reason},
                                 {"restarts", host.restarts}});
      if (host.status) stored["hosts"].back()["status"] = *host.status;
    }
    write_private_file(job_record_file(run_), stored.dump(2) + '\n');
  }

  const cluster_run& run_;
  job_record record_;
  std::vector<std::string> addresses_;
  std::vector<std::string> metrics_;
  std::unique_ptr<actors::child> tasks_;
  bool was_warned_ = false;  ///< A task has been.
  bool is_stopping_ = false;
};

}  // namespace

std::filesystem::path job_record_file(const cluster_run& run) {
  return run.folder / "job.json";
}

std::filesystem::path scrape_targets_file(const cluster_run& run) {
  return std::filesystem::path(run.report()).concat(".targets.json");
}

job_record read_job_record(const cluster_run& run) try {
  const auto text = read_whole(job_record_file(run));
  const auto is_shallow = [](int depth, record_json::parse_event_t, const auto&) {
    return depth < 5;
  };
  const auto stored = record_json::parse(text ? *text : "", is_shallow);
  job_record record{{stored.at("crashes"), stored.at("idle_starts"), stored.at("rounds")}};
  for (const auto& one : stored.at("hosts")) {
    const auto& names = host_progress::stage_names;
    const auto* name = std::ranges::find(names, one.at("state").get<std::string>());
    if (name == names.end()) return {};
    record.hosts.push_back({static_cast<stage>(name - names.begin()), one.at("machine"),
                            one.at("reason"), std::nullopt, one.at("restarts")});
    if (one.contains("status")) record.hosts.back().status = one["status"].get<int>();
  }
  return record;
} catch (const record_json::exception&) {
  return {};
}

int run_batch_step(const cluster_run& run, const std::string& own_program) {
  static_cast<void>(slurm_variable("SLURM_JOB_ID"));
  note_slurm_signals();
  return batch_step(run).run(own_program);
}

void run_slurm_task(const cluster_run& run) {
  note_slurm_signals();
  const std::size_t host = std::stoul(slurm_variable("SLURM_PROCID"));
  if (host >= run.hosts.size()) throw std::runtime_error("there are more tasks than hosts");
  std::array<char, 256> machine{};
  ::gethostname(machine.data(), machine.size() - 1);
  const reserved_port swarm;
  const reserved_port metrics;
  std::cout << record_json{{"host", host},
                           {"machine", machine.data()},
                           {"port", swarm.number()},
                           {"metrics", metrics.number()}}
            << std::endl;
  std::optional<task_order> order;
  while (!order && !is_told_to_end && !is_warned_of_limit) order = next_task_order();
  std::vector<std::string> words{"sh",
                                 "-c",
                                 R"(cd "$0" && exec sh "$@" >>node.log 2>&1)",
                                 run.host_folder(host),
                                 start_folder(run, host) / "start",
                                 "--listen",
                                 "0.0.0.0:" + swarm.number()};
  if (run.serves_metrics) {
    words.insert(words.end(), {"--metrics", "0.0.0.0:" + metrics.number(), "--metrics-token-file",
                               run.metrics_token_file().string()});
  }
  const auto [status, is_stopped] =
      order == task_order::start ? supervise_host(words) : std::pair(1, true);
  std::cout << record_json{{"host", host},
                           {"status", status},
                           {"stopped", is_stopped},
                           {"warned", is_warned_of_limit.load()}}
            << std::endl;
}

}  // namespace starling::deploy
