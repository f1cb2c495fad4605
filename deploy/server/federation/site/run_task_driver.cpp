#include "deploy/server/federation/site/run_task_driver.hpp"

#include <unistd.h>
#include <fstream>

#include "actors/audit/encryption/sealed_records.hpp"
#include "actors/federation/site/site_findings.hpp"
#include "actors/system/process_memory_driver.hpp"
#include "deploy/library/earlier/earlier_run_driver.hpp"
#include "deploy/library/process/run_process_driver.hpp"
#include "deploy/programs/results/results_report.hpp"
#include "deploy/server/federation/plan/table_settings.hpp"
#include "deploy/server/federation/site/model_origin_driver.hpp"
#include "deploy/server/federation/site/sandbox_driver.hpp"
#include "deploy/server/federation/site/site_data_driver.hpp"
#include "deploy/server/federation/site/working_folder_driver.hpp"
#include "messages/types/attributed_error.hpp"
#include "transports/channel/now_driver.hpp"

namespace starling::deploy::federation {

namespace {

/// The run's host, and all that it has started.
names processes_of_run(const run_task& task) {
  names all;
  if (std::string host; std::ifstream(task.folder() / "pid") >> host) all.push_back(host);
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (auto& child : actors::children_of_process(all[i])) all.push_back(std::move(child));
  }
  return all;
}

std::optional<run_cause> exceeded_limit(const run_task& task) {
  if (task.rules.memory_mb == 0 && !task.is_isolated()) return std::nullopt;
  const auto all = processes_of_run(task);
  if (task.is_isolated() && all.size() > task.rules.processes) return run_cause::process_limit;
  const auto exceeds = [&](auto bytes_of) {
    std::uint64_t bytes = 0;
    for (const auto& one : all) bytes += bytes_of(one);
    return bytes >> 20U > task.rules.memory_mb;
  };
  // The first is quick, but counts shared pages once for each process.
  if (task.rules.memory_mb > 0 && exceeds(actors::resident_bytes) &&
      exceeds(actors::proportional_bytes))
    return run_cause::memory_limit;
  return std::nullopt;
}

actors::federation::run_observer earlier_events(const run_files& files) {
  constexpr std::size_t piece = 1 << 16;
  actors::federation::run_observer seen;
  event_reader reader;
  const auto text = fs::exists(files.folder / "events.jsonl") ? files.read("events.jsonl") : "";
  for (std::size_t at = 0; at < text.size(); at += piece) {
    for (const auto& event : reader.read(std::string_view(text).substr(at, piece))) seen.see(event);
  }
  return seen;
}

/// Stores what this attempt works with, and returns the warnings about that.
std::vector<attribution> note_provenance(const run_task& task) {
  const auto file = task.folder() / "provenance.json";
  const auto before = read_json(file).get<site_provenance>();
  const auto digest = task.plan.kind == run_kind::check ? "" : data_digest(task.self, task.data);
  json provenance = site_provenance{STARLING_VERSION, digest, task.data.version,
                                    before.began > 0 ? before.began : wall_now()};
  // A run that has had two mappings keeps neither.
  const auto mapping = mapping_digest(task.data);
  if (before.began == 0 || read_json(file).value(mapping_field, "") == mapping)
    provenance[mapping_field] = mapping;
  write_file(file, as_text(provenance));
  auto warnings = warnings_on_model(task, digest);
  // A host notices that only with a checkpoint of a native model that is not private.
  if (task.plan.trains_in_swarm() && before.began > 0 && before.data_digest != digest)
    warnings.push_back({run_cause::data_changed});
  // A script's host sees whether it asks for the mapped table.
  if (task.plan.has_code() && !task.plan.has_script() && is_mapped(task.data))
    warnings.push_back(raw_file_read());
  return warnings;
}

/// How often a statistic has sent each of its values, according to its own log.
std::map<std::string, std::uint64_t> sent_sums(const run_files& files) {
  std::map<std::string, std::uint64_t> counts;
  std::ifstream in(files.folder / "approvals/sent.jsonl");
  for (std::string line; std::getline(in, line);) {
    if (files.cipher) {
      if (const auto opened = actors::open_log_line(line, *files.cipher)) line = *opened;
    }
    const auto entry = json::parse(line, nullptr, false);
    if (!entry.contains("values")) continue;
    for (const auto& value : entry.at("values"))
      ++counts[value.value("name", "") + ' ' + as_text(value.at("shape"))];
  }
  return counts;
}

json run_figures(const run_files& files) {
  const auto without_rounds = [](int depth, json::parse_event_t event, const json& value) {
    return depth != 1 || event != json::parse_event_t::key || value != "per_round";
  };
  return json::parse(files.read("report/run.json"), without_rounds);
}

host_report figures_in(const run_files& files, run_kind kind) {
  switch (kind) {
    case run_kind::training:
    case run_kind::client:
      return host_report::read(run_figures(files));
    case run_kind::evaluation:
      return host_report::read(parse_object(files.read("evaluation.json")));
    case run_kind::statistics:
    case run_kind::check:
    case run_kind::flower:
      break;
  }
  return {};
}

host_report report_in(const run_files& files, run_kind kind) {
  auto report = figures_in(files, kind);
  report.provenance = read_json(files.folder / "provenance.json");
  report.provenance.ended = wall_now();
  return report;
}

}  // namespace

site_events::host_ended run_host(const run_task& task, const run_files& files,
                                 const site_effects::start_host& order,
                                 const std::atomic<bool>& stop,
                                 const std::function<void(site_event)>& on_progress) {
  using namespace std::chrono_literals;
  const auto folder = task.folder();
  site_events::host_ended ended{order.task, earlier_events(files), {}};
  growing_file log(files, "log");
  growing_file events(files, "events.jsonl");
  events.append("\n");  // after a crash, the last line may be cut
  const auto see = [&](const run_event& event) {
    ended.seen.see(event);
    events.append(to_line(event));
  };
  see({run_event::kind::started});
  ended.seen.round = 0;
  if (order.begins_again && fs::remove(folder / "checkpoint"))
    see({run_event::kind::warning, {run_cause::began_again}});
  for (const auto& why : note_provenance(task)) see({run_event::kind::warning, why});
  prepare_working_folder(task, files);
  run_process host(prepare_host(task, order), actors::child::lifetime::starting_thread);
  bool has_news = false;
  std::optional<run_cause> limit;
  for (messages::time_point due, measure_at; !host.status();) {
    if (!limit && transports::now() >= measure_at) {
      const auto began = transports::now();
      limit = exceeded_limit(task);
      measure_at = transports::now() + 20ms + 10 * (transports::now() - began);
    }
    if (stop || limit) host->kill_group();
    run_process::wait_for_any(std::array{&host}, 50ms);
    const auto output = host.read();
    std::ranges::for_each(output.events, see);
    log.append(output.log);
    has_news = has_news || !output.events.empty();
    if (!has_news || transports::now() < due) continue;
    on_progress(site_events::host_progressed{order.task, ended.seen});
    ended.seen.restart_timing();
    has_news = false;
    if (ended.seen.round > 0) due = transports::now() + 500ms;
  }
  end_sandboxes(folder);
  keep_written_files(task, files);
  ended.sums = sent_sums(files);
  const auto ending = host.ending();
  ended.status = *host.status();
  ended.why = limit ? attribution{*limit} : stop ? attribution{run_cause::interrupted} : ending.why;
  if (limit) log.append("\nstarling: " + std::string(public_sentence(*limit)) + '\n');
  if (ending.succeeded) ended.report = report_in(files, task.plan.kind);
  if (!ending.succeeded && fs::space(folder).available < 1 << 20)
    ended.why = {run_cause::disk_full};
  return ended;
}

bool has_finished_report(const run_files& files) {
  const auto& folder = files.folder;
  if (!is_unchanged_output(folder / "report/run.json") ||
      !is_unchanged_output(folder / "report/model.safetensors"))
    return false;
  const auto stopped_by = run_figures(files).value("stopped_by", "");
  return std::ranges::any_of(std::array{stop_reason::rounds_done, stop_reason::loss_reached,
                                        stop_reason::no_improvement, stop_reason::privacy_budget},
                             [&](auto reason) { return to_string(reason) == stopped_by; });
}

site_events::host_ended read_finished_host(const run_files& files, run_kind kind, task_id task) {
  return {std::move(task), earlier_events(files), report_in(files, kind)};
}

json store_result(const member& self, const run_files& files, site_record& record,
                  const site_effects::store_result& released) {
  const auto& folder = files.folder;
  const auto& terms = released.terms;
  auto result = released.result;
  fs::remove_all(folder / "release");
  std::map<std::string, std::size_t> sizes;
  const auto release_file = [&](const std::string& name, std::string_view content) {
    files.write("release/" + name, content);
    result.files[name] = hashes_of_content(content);
    sizes[name] = content.size();
  };
  const bool is_first = result.sites.front() == self.name;
  if (may_leave(release::model, terms)) {
    const auto model = files.read("report/model.safetensors");
    release_file("model.safetensors",
                 terms.kind == run_kind::training ? release_model(model) : model);
    for (const auto* name : std::span(actors::federation::model_files).subspan(1)) {
      if (terms.kind == run_kind::client && fs::exists(folder / "report" / name))
        release_file(name, files.read(std::string("report/") + name));
    }
  } else if (is_first && may_leave(release::tables, terms)) {
    const auto found = programs::read_results(files.read("report/results.json"));
    const auto tables = release_tables(found, terms);
    if (!tables.failure.empty() && found.failure.empty())
      throw attributed_error<std::runtime_error>({run_cause::too_few_contributors}, tables.failure);
    for (const auto& [name, content] : results_files(tables)) release_file(name, content);
  } else if (is_first && may_leave(release::files, terms)) {
    for (const auto& file : files_in(folder / "out"))
      release_file(file.first, files.read("out/" + file.first));
  }
  require_files(result.files);
  const auto plan = run_plan::read(read_json(folder / "run.json").at("plan"));
  result.record_head = record.append(
      {record_entry("release", plan.id, plan.project, {{"result", result}, {"bytes", sizes}})});
  auto document = signed_json("site result 1", released_form(result), *self.key);
  write_file(folder / "result.json", as_text(document));
  return document;
}

}  // namespace starling::deploy::federation
