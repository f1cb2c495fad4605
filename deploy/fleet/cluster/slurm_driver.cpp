#include <algorithm>
#include <fstream>
#include <set>
#include <thread>

#include "deploy/fleet/cluster/cluster_folder_driver.hpp"
#include "deploy/fleet/cluster/engine.hpp"
#include "deploy/fleet/cluster/slurm_job_driver.hpp"
#include "deploy/fleet/cluster/tool_driver.hpp"
#include "deploy/fleet/guard.hpp"

namespace starling::deploy {

namespace {

class slurm final : public engine {
 public:
  explicit slurm(cluster_run run) : run_(std::move(run)), read_until_(run_.hosts.size()) {}

  [[nodiscard]] std::string plan(const fleet& /*hosts*/) const override {
    return shell_line(sbatch_words()) + " gets:\n\n" + batch_script();
  }

  void check(const fleet& /*hosts*/) override {
    auto words = sbatch_words();
    words.emplace_back("--test-only");
    run_tool(words, batch_script());
  }

  void submit() override {
    std::filesystem::remove(job_record_file(run_));
    write_private_file(run_.folder / "job.sh", batch_script());
    for (std::size_t i = 0; i < run_.hosts.size(); ++i) {
      std::error_code missing;
      const auto size = file_size(run_.log_file(i), missing);
      read_until_[i] = missing ? 0 : size;
    }
    run_tool(sbatch_words(), batch_script());
  }

  std::vector<host_progress> look() override {
    static const std::set<std::string> waiting{"PENDING",      "CONFIGURING", "REQUEUED",
                                               "REQUEUE_HOLD", "REQUEUE_FED", "RESV_DEL_HOLD"};
    const auto [state, reason] = job_state();
    auto hosts = read_job_record(run_).hosts;
    const bool has_started = hosts.size() == run_.hosts.size();
    hosts.resize(run_.hosts.size(), {host_progress::stage::queued});
    for (auto& host : hosts) {
      if (waiting.contains(state)) {
        host = {.now = host_progress::stage::queued, .reason = reason, .restarts = host.restarts};
      } else if (!is_final(state)) {
        // The job decides what follows a host's end.
        if (host.has_ended()) host.now = host_progress::stage::running;
        host.status.reset();
        host.reason = state == "SUSPENDED" ? "suspended" : "";
      } else if (!has_started && state == "FAILED") {
        host = {host_progress::stage::failed, "",
                "the job has not run; the nodes must see this program and " + run_.folder.string()};
      } else if (!host.has_ended() && state == "FAILED") {
        host.now = host_progress::stage::failed;
        host.reason = "the job has failed; see " + (run_.folder / "slurm.log").string();
      } else if (!host.has_ended() || host.now == host_progress::stage::stopped) {
        host.now = host_progress::stage::stopped;
        if (!state.empty()) host.reason = "the job is " + state;
      }
    }
    return hosts;
  }

  std::string read_log(std::size_t host) override {
    constexpr std::uintmax_t first_bytes_max = 4096;
    constexpr std::size_t bytes_max = std::size_t{1} << 20U;
    std::ifstream log(run_.log_file(host), std::ios::binary | std::ios::ate);
    if (!log) return {};
    const auto size = static_cast<std::uintmax_t>(log.tellg());
    auto& from = read_until_[host];
    const bool skips = !from && size > first_bytes_max;
    if (!from) from = skips ? size - first_bytes_max : 0;
    std::string text(std::min<std::uintmax_t>(size - std::min(size, *from), bytes_max), '\0');
    log.seekg(static_cast<std::streamoff>(*from)).read(text.data(), std::ssize(text));
    if (text.size() < bytes_max) text.resize(text.rfind('\n') + 1);
    *from += text.size();
    return skips ? text.substr(text.find('\n') + 1) : text;
  }

  void stop() override {
    if (is_final(job_state().first)) return;
    run_tool({"scancel", "--name=" + run_.name});
    while (!is_final(job_state().first)) std::this_thread::sleep_for(std::chrono::seconds(1));
  }

  void fetch() override {}
  void remove() override {}

 private:
  /// Slurm forgets a job some minutes after its end. Its state is then empty.
  static bool is_final(const std::string& state) {
    static const std::set<std::string> ends{"",          "COMPLETED", "FAILED",       "CANCELLED",
                                            "TIMEOUT",   "NODE_FAIL", "REVOKED",      "PREEMPTED",
                                            "BOOT_FAIL", "DEADLINE",  "OUT_OF_MEMORY"};
    return ends.contains(state);
  }

  /// The state and the reason of the run's latest job.
  [[nodiscard]] std::pair<std::string, std::string> job_state() const {
    auto text = run_tool({"squeue", "--noheader", "--states=all", "--sort=-i", "--format=%T %r",
                          "--name=" + run_.name});
    const auto lines = take_lines(text);
    if (lines.empty()) return {};
    const auto blank = lines.front().find(' ');
    const auto reason = lines.front().substr(blank + 1);
    return {lines.front().substr(0, blank), reason == "None" ? "" : reason};
  }

  /// The name comes last, because the run is found by it.
  [[nodiscard]] std::vector<std::string> sbatch_words() const {
    const auto& each = run_.resources;
    const auto cpus = std::max<std::size_t>(each.cpus, 1);
    std::vector<std::string> words{
        "sbatch",           "--parsable",         "--requeue",
        "--signal=USR1@60", "--output=/dev/null", "--cpus-per-task=" + std::to_string(cpus)};
    if (each.mebibytes > 0)
      words.push_back("--mem-per-cpu=" + std::to_string((each.mebibytes + cpus - 1) / cpus) + 'M');
    if (each.gpus > 0) words.push_back("--gpus-per-task=" + std::to_string(each.gpus));
    words.insert(words.end(), run_.sbatch_options.begin(), run_.sbatch_options.end());
    words.push_back("--ntasks=" + std::to_string(run_.hosts.size()));
    words.push_back("--job-name=" + run_.name);
    return words;
  }

  /// Slurm would read `%` in the name of an output file as a pattern.
  [[nodiscard]] std::string batch_script() const {
    const auto program = std::filesystem::read_symlink("/proc/self/exe").string();
    return "#!/bin/sh\nexec >>" + shell_quoted((run_.folder / "slurm.log").string()) +
           " 2>&1\nexec " + shell_line({program, "slurm-job", run_.folder.string()}) + '\n';
  }

  cluster_run run_;
  std::vector<std::optional<std::uintmax_t>> read_until_;  ///< In each host's log.
};

}  // namespace

std::unique_ptr<engine> slurm_engine(const cluster_run& run) {
  return std::make_unique<slurm>(run);
}

}  // namespace starling::deploy
