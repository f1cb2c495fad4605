#include "deploy/server/federation/site/run_task_driver.hpp"

#include <unistd.h>
#include <fstream>

#include "actors/audit/manifest/directory_driver.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/process/run_process_driver.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "optimizers/programs/statistics/stored_factors.hpp"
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

run_observer earlier_events(const fs::path& folder) {
  run_observer seen;
  event_reader reader;
  std::ignore = actors::read_pieces(folder / "events.jsonl", [&](std::string_view text) {
    for (const auto& event : reader.read(text)) seen.see(event);
  });
  return seen;
}

/// A host notices that only with a checkpoint of a native model that is not private.
bool has_other_data(const run_task& task) {
  if (!task.plan.trains_in_swarm() || !fs::is_regular_file(task.data.path)) return false;
  const auto file = task.folder() / "data.json";
  const json now{{"pieces", hashes_of(task.data.path)}};
  const auto before = read_json(file);
  if (before != now) write_file(file, as_text(now));
  return !before.empty() && before != now;
}

json run_figures(const fs::path& folder) {
  const auto without_rounds = [](int depth, json::parse_event_t event, const json& value) {
    return depth != 1 || event != json::parse_event_t::key || value != "per_round";
  };
  return json::parse(read_file(folder / "report/run.json"), without_rounds);
}

host_report report_in(const fs::path& folder, const std::string& kind) {
  if (kind == "evaluation") return host_report::read(read_json(folder / "evaluation.json"));
  return kind == "training" || kind == "client" ? host_report::read(run_figures(folder))
                                                : host_report();
}

}  // namespace

site_events::host_ended run_host(const run_task& task, const site_effects::start_host& order,
                                 const std::atomic<bool>& stop,
                                 const std::function<void(site_event)>& on_progress) {
  using namespace std::chrono_literals;
  const auto folder = task.folder();
  site_events::host_ended ended{order.task, earlier_events(folder), {}};
  std::ofstream log(folder / "log", std::ios::app);
  std::ofstream events(folder / "events.jsonl", std::ios::app);
  events << '\n';  // after a crash, the last line may be cut
  const auto see = [&](const run_event& event) {
    ended.seen.see(event);
    events << to_line(event);
  };
  see({run_event::kind::started});
  ended.seen.round = 0;
  if (order.begins_again && fs::remove(folder / "checkpoint"))
    see({run_event::kind::warning, {run_cause::began_again}});
  if (has_other_data(task)) see({run_event::kind::warning, {run_cause::data_changed}});
  run_process host(prepare_host(task), actors::child::lifetime::starting_thread);
  bool has_news = false;
  bool is_over_limit = false;
  for (messages::time_point due; !host.status();) {
    is_over_limit =
        is_over_limit || (task.rules.memory_mb > 0 &&
                          resident_bytes_of(folder / "pid") >> 20U > task.rules.memory_mb);
    if (stop || is_over_limit) host->kill_group();
    run_process::wait_for_any(std::array{&host}, 50ms);
    const auto output = host.read();
    std::ranges::for_each(output.events, see);
    log << output.log << std::flush;
    events << std::flush;
    has_news = has_news || !output.events.empty();
    if (!has_news || transports::now() < due) continue;
    on_progress(site_events::host_progressed{order.task, ended.seen});
    ended.seen.restart_timing();
    has_news = false;
    if (ended.seen.round > 0) due = transports::now() + 500ms;
  }
  const auto ending = host.ending();
  ended.status = *host.status();
  ended.why = is_over_limit ? attribution{run_cause::memory_limit}
              : stop        ? attribution{run_cause::interrupted}
                            : ending.why;
  if (is_over_limit) log << "\nstarling: the run exceeds policy.memory_mb\n";
  if (ending.succeeded) ended.report = report_in(folder, task.plan.kind);
  if (!ending.succeeded && fs::space(folder).available < 1 << 20)
    ended.why = {run_cause::disk_full};
  return ended;
}

bool has_finished_report(const fs::path& folder) {
  if (!is_unchanged_output(folder / "report/run.json") ||
      !is_unchanged_output(folder / "report/model.safetensors"))
    return false;
  const auto stopped_by = run_figures(folder).value("stopped_by", "");
  return std::ranges::any_of(std::array{stop_reason::rounds_done, stop_reason::loss_reached,
                                        stop_reason::no_improvement, stop_reason::privacy_budget},
                             [&](auto reason) { return to_string(reason) == stopped_by; });
}

site_events::host_ended read_finished_host(const fs::path& folder, const std::string& kind,
                                           task_id task) {
  return {std::move(task), earlier_events(folder), report_in(folder, kind)};
}

json store_result(const member& self, const site_effects::store_result& released) {
  const auto folder = self.folder / "runs" / released.task.run;
  const auto out = folder / "release";
  const auto& terms = released.terms;
  auto result = released.result;
  fs::remove_all(out);
  fs::create_directories(out);
  const bool is_first = result.sites.front() == self.name;
  if (may_leave(release::model, terms)) {
    const auto model = read_file(folder / "report/model.safetensors");
    write_file(out / "model.safetensors", terms.kind == "training" ? release_model(model) : model);
    for (const auto* name : std::span(actors::federation::model_files).subspan(1)) {
      if (terms.kind == "client" && fs::exists(folder / "report" / name))
        write_file(out / name, read_file(folder / "report" / name));
    }
  } else if (is_first && may_leave(release::tables, terms)) {
    auto tables = programs::read_results(read_file(folder / "report/results.json"));
    // The first site knows only its own factors. Each site signs them with its result.
    const auto is_factors = [](const auto& one) {
      return one.name == programs::unit_factors_table;
    };
    std::erase_if(tables.tables, is_factors);
    for (auto& analysis : tables.analyses) std::erase_if(analysis.tables, is_factors);
    for (const auto& [name, content] : results_files(tables)) write_file(out / name, content);
  } else if (is_first && may_leave(release::files, terms)) {
    for (const auto& file : files_in(folder / "out"))
      write_file(out / file.first, read_file(folder / "out" / file.first));
  }
  result.files = files_in(out);
  require_files(result.files);
  auto document = signed_json("site result 1", result, *self.key);
  write_file(folder / "result.json", as_text(document));
  return document;
}

}  // namespace starling::deploy::federation
