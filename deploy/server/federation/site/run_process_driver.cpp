#include "deploy/server/federation/site/run_process_driver.hpp"

#include <unistd.h>
#include <condition_variable>
#include <fstream>
#include <mutex>

#include "actors/audit/manifest/directory_driver.hpp"
#include "actors/system/bounded_child_driver.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "deploy/server/federation/plan/plan_settings.hpp"
#include "deploy/server/federation/plan/run_output.hpp"
#include "messages/text/printable.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

/// Of the processes that a file lists, and of all that they have started.
std::size_t resident_bytes_of(const fs::path& list) {
  std::size_t bytes = 0;
  std::ifstream processes(list);
  for (std::string id; processes >> id;) {
    std::size_t pages = 0;
    std::ifstream("/proc/" + id + "/statm") >> pages >> pages;
    bytes += pages * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    std::error_code ended;
    for (fs::directory_iterator at("/proc/" + id + "/task", ended), end; !ended && at != end;
         at.increment(ended))
      bytes += resident_bytes_of(at->path() / "children");
  }
  return bytes;
}

/// Returns the exit status; none if it was stopped.
std::optional<int> run_host(const std::stop_token& stop, const run_task& task, host_log& lines,
                            bool is_private, const std::function<void(const run_status&)>& report) {
  using namespace std::chrono_literals;
  std::ofstream file(task.folder() / "log", std::ios::app);
  actors::bounded_child host(prepare_host(task));
  run_status status;
  status.state = "running";
  round_timing timing;
  messages::time_point due;
  host.talk(messages::time_point::max(), [&] {
    if (const auto limit = task.rules.memory_mb;
        limit > 0 && resident_bytes_of(task.folder() / "pid") >> 20U > limit) {
      host->kill_group();
      host.out += "\nstarling: the run exceeds policy.memory_mb\n";
    }
    file << host.out << std::flush;
    lines.read(std::exchange(host.out, {}));
    if (lines.round == status.round || transports::now() < due) return stop.stop_requested();
    try {
      // The time of a private step depends on the number of rows in it.
      if (status.round > 0 && lines.metrics_port != 0)
        timing.read(
            transports::http_client("127.0.0.1:" + std::to_string(lines.metrics_port), "", {1s})
                .send({"GET", "/metrics"})
                .body,
            task.sites, status);
      if (is_private) status.phases.clear();
    } catch (const std::runtime_error&) {
      status.phases.clear();  // the host is ending
    }
    due = transports::now() + 500ms;
    status.round = lines.round;
    if (task.sites.front() == task.self.name) status.curve = lines.curve;
    report(status);
    return stop.stop_requested();
  });
  return stop.stop_requested() ? std::nullopt : host->ended();
}

/// Puts what leaves into the folder `release`, and signs it.
void sign_result(const run_task& task, const host_log& lines, bool is_private) {
  const auto& plan = task.plan;
  const auto folder = task.folder();
  const auto release = folder / "release";
  fs::remove_all(release);
  fs::create_directories(release);
  site_result result{plan.id, task.sites, {}, {}, lines.curve, lines.notes, nullptr};
  const bool is_first = task.sites.front() == task.self.name;
  if (plan.trains_in_swarm()) {
    const auto without_rounds = [](int depth, json::parse_event_t event, const json& value) {
      return depth != 1 || event != json::parse_event_t::key || value != "per_round";
    };
    add_figures(json::parse(read_file(folder / "report/run.json"), without_rounds), is_private,
                task.rules.smallest_cell, result);
    const auto model = read_file(folder / "report/model.safetensors");
    write_file(release / "model.safetensors", plan.has_code() ? model : released_model(model));
  } else if (plan.kind == "evaluation") {
    add_figures(read_json(folder / "evaluation.json"), false, task.rules.smallest_cell, result);
  } else if (is_first && plan.kind == "statistics") {
    for (const auto& [name, content] :
         results_files(programs::read_results(read_file(folder / "report/results.json"))))
      write_file(release / name, content);
  } else if (is_first) {
    for (const auto& file : files_in(folder / "out"))
      write_file(release / file.first, read_file(folder / "out" / file.first));
  }
  result.files = files_in(release);
  require_files(result.files);
  write_file(folder / "result.json", as_text(signed_json("site result 1", result, *task.self.key)));
}

/// False if it was stopped first.
bool upload_result(const std::stop_token& stop, const run_task& task, const file_list& files) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  while (!stop.stop_requested()) {
    try {
      hub_client(task.self).upload(task.folder() / "release", files);
      return true;
    } catch (const std::runtime_error& error) {
      if (!is_temporary(error)) throw;
      std::condition_variable_any().wait_for(lock, stop, std::chrono::seconds(1),
                                             [] { return false; });
    }
  }
  return false;
}

}  // namespace

void supervise(const std::stop_token& stop, const run_task& task,
               const std::function<void(const run_status&)>& report, const log_function& log) {
  const auto prefix = "starling: run " + short_id(task.plan.id) + ": ";
  run_status last;
  last.state = "failed";
  try {
    if (!fs::exists(task.folder() / "result.json")) {
      const bool is_private = options_of(task.plan).privacy.enabled();
      host_log earlier(is_private);
      std::ignore = actors::read_pieces(task.folder() / "log",
                                        [&](std::string_view text) { earlier.read(text); });
      host_log lines(is_private);
      lines.curve = earlier.curve;
      last.reason = "its host could not be started; the site's log has the details";
      const auto status = run_host(stop, task, lines, is_private, report);
      if (!status) return;
      last.round = lines.round;
      last.reason = *status != 0 ? lines.failure(*status) : "its result could not be stored";
      if (*status != 0) throw std::runtime_error("see " + (task.folder() / "log").string());
      sign_result(task, lines, is_private);
    }
    last.reason = "its result could not be uploaded; the site's log has the details";
    const auto document = read_json(task.folder() / "result.json");
    auto result = verified_json("site result 1", document).get<site_result>();
    if (!upload_result(stop, task, result.files)) return;
    last.state = "finished";
    last.reason.clear();
    last.result = document;
    last.round = std::max(last.round, static_cast<std::uint64_t>(result.figures["rounds"]));
    if (result.sites.front() == task.self.name) last.curve = result.curve;
  } catch (const std::exception& error) {
    log(task.plan.id, last.round, prefix + messages::printable(error.what()));
  }
  report(last);
}

}  // namespace starling::deploy::federation
