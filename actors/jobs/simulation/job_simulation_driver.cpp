#include "actors/jobs/simulation/job_simulation_driver.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <stdexcept>

#include "actors/jobs/dispatcher/job_views.hpp"
#include "actors/jobs/simulation/simulated_cluster_driver.hpp"
#include "actors/jobs/simulation/simulated_jobs.hpp"
#include "actors/system/passing_folder_driver.hpp"

namespace starling::actors {

namespace {

constexpr std::uint64_t simulated_open_jobs_max = 64;
constexpr std::uint64_t simulated_open_bytes_max = 128 << 20;
constexpr std::chrono::seconds simulated_status_wait{60};
constexpr std::chrono::milliseconds simulated_fault_retry{250};
constexpr std::chrono::milliseconds simulated_connect_poll{50};
constexpr std::chrono::seconds simulated_connect_wait_max{60};

enum class simulated_fault : std::uint8_t { crash, disconnect, restart };

/// The client of a simulation: it keeps some jobs open, checks those that finish, and causes each
/// fault when a number of jobs, drawn beforehand, has finished.
class job_simulation {
 public:
  job_simulation(const job_simulation_options& options, std::filesystem::path store)
      : options_(options),
        random_(messages::substream(options.seed, "faults")),
        sealer_(identity_from(entropy_from_seed(random_()))),
        cluster_(options, std::move(store), agenda_, result_) {
    plan_faults(simulated_fault::crash, options.crashes);
    plan_faults(simulated_fault::disconnect, options.disconnects);
    plan_faults(simulated_fault::restart, options.restarts);
  }

  job_simulation_result run() {
    wait_for_workers();
    const auto start = agenda_.now();
    note_progress();
    while (finished_ < options_.jobs && agenda_.now() - progress_at_ < patience()) {
      if (!agenda_.advance()) break;
    }
    if (finished_ < options_.jobs) {
      note_problem(open_.begin()->first, "it has not finished");
      result_.failed += options_.jobs - finished_;
    }
    result_.time = std::chrono::floor<std::chrono::microseconds>(agenda_.now() - start);
    result_.trace = cluster_.trace_hash();
    result_.workers_excluded = count_workers([](const worker_view& view) { return view.excluded; });
    return result_;
  }

 private:
  /// Otherwise the first worker to connect would get the first jobs whole.
  void wait_for_workers() {
    const auto deadline = agenda_.now() + simulated_connect_wait_max;
    const auto is_connected = [](const worker_view& view) { return view.sessions > 0; };
    while (count_workers(is_connected) < options_.workers && agenda_.now() < deadline) {
      bool due = false;
      agenda_.after(simulated_connect_poll, [&due] { due = true; });
      while (!due) agenda_.advance();
    }
  }

  void plan_faults(simulated_fault kind, std::uint64_t count) {
    for (; count > 0; --count) faults_.emplace(random_.below(options_.jobs), kind);
  }

  /// An hour, and four times what one line needs for all open jobs.
  [[nodiscard]] messages::duration patience() const {
    const auto rate = options_.bits_per_second;
    const auto bits = open_.size() * options_.input_bytes * 8;
    return std::chrono::hours(1) + std::chrono::seconds(rate == 0 ? 0 : 4 * bits / rate);
  }

  void note_progress() {
    progress_at_ = agenda_.now();
    while (!faults_.empty() && faults_.begin()->first <= finished_) {
      const auto kind = faults_.extract(faults_.begin()).mapped();
      agenda_.after(std::chrono::microseconds(random_.below(20'000)), [=, this] { cause(kind); });
    }
    while (submitted_ < options_.jobs && open_.size() < simulated_open_jobs_max &&
           open_.size() * options_.input_bytes < simulated_open_bytes_max) {
      open_[submitted_] = {};
      ask(submitted_++);
    }
  }

  void cause(simulated_fault kind) {
    if (!try_to_cause(kind)) agenda_.after(simulated_fault_retry, [=, this] { cause(kind); });
  }

  bool try_to_cause(simulated_fault kind) {
    const auto victim = random_.below(options_.workers);
    if (kind == simulated_fault::crash) return cluster_.crash_worker(victim);
    if (kind == simulated_fault::disconnect) return cluster_.disconnect_worker(victim);
    return cluster_.crash_server([this] {
      for (const auto& [index, id] : open_) ask(index);
    });
  }

  /// Handles a reply outside the dispatcher, unless the server has crashed since the request.
  template <class T>
  job_reply<T> reply_to(std::uint64_t index,
                        void (job_simulation::*handle)(std::uint64_t, const T&)) {
    return [=, this, restarts = result_.restarts](job_result<T> reply) {
      agenda_.after({}, [=, this, reply = std::move(reply)] {
        if (restarts != result_.restarts) return;
        if (reply) {
          (this->*handle)(index, *reply);
        } else {
          finish(index, result_.failed, reply.error().what());
        }
      });
    };
  }

  /// Submits a job that has no id yet, and else waits for its end.
  void ask(std::uint64_t index) {
    const auto& id = open_.at(index);
    if (id.empty()) {
      cluster_.send(job_request::submit{simulated_job(options_, index),
                                        reply_to(index, &job_simulation::accepted)});
    } else {
      cluster_.send(job_request::status{id, simulated_status_wait,
                                        reply_to(index, &job_simulation::reported)});
    }
  }

  void accepted(std::uint64_t index, const std::string& id) {
    open_.at(index) = id;
    ask(index);
  }

  void reported(std::uint64_t index, const job_report& report) {
    if (!is_finished(report.status())) {
      ask(index);
      return;
    }
    const auto text = sealed_status_text(report, *sealer_);
    cluster_.trace(text, index);
    if (report.status() != job_phase::completed) {
      finish(index, result_.failed, report.job.reason.sentence);
      return;
    }
    result_.shards += report.shards.size();
    const auto problem =
        simulated_result_problem(simulated_job(options_, index), parse_object(text));
    finish(index, problem.empty() ? result_.right : result_.wrong, problem);
  }

  void finish(std::uint64_t index, std::uint64_t& count, const std::string& problem) {
    ++count;
    ++finished_;
    open_.erase(index);
    if (!problem.empty()) note_problem(index, problem);
    note_progress();
  }

  void note_problem(std::uint64_t index, const std::string& problem) {
    if (!result_.first_problem.empty()) return;
    result_.first_problem = "job " + std::to_string(index) + ": " + problem;
  }

  /// 0 if the server is down.
  std::uint64_t count_workers(bool (*matches)(const worker_view&)) {
    const auto count = std::make_shared<std::uint64_t>(0);
    cluster_.send(job_request::workers{[=](const job_result<std::vector<worker_view>>& views) {
      if (views) *count = static_cast<std::uint64_t>(std::ranges::count_if(*views, matches));
    }});
    agenda_.deliver_messages();
    return *count;
  }

  job_simulation_options options_;
  job_simulation_result result_;
  messages::random_source random_;
  std::shared_ptr<const messages::identity> sealer_;
  std::multimap<std::uint64_t, simulated_fault> faults_;  ///< By the number of finished jobs.
  std::map<std::uint64_t, std::string> open_;  ///< Ids by index; empty until the job is accepted.
  std::uint64_t submitted_ = 0;
  std::uint64_t finished_ = 0;
  messages::time_point progress_at_{};
  virtual_agenda agenda_;
  simulated_cluster cluster_;
};

}  // namespace

job_simulation_result simulate_jobs(const job_simulation_options& options) {
  if (const auto problem = check_options(options); !problem.empty()) {
    throw std::invalid_argument(problem);
  }
  if (options.restarts == 0) return job_simulation(options, {}).run();
  const passing_folder folder;
  if (folder.path().empty()) {
    throw std::runtime_error("no temporary folder could be created for the job store");
  }
  return job_simulation(options, folder.path() / "jobs.sqlite").run();
}

}  // namespace starling::actors
