#include "actors/jobs/dispatcher/job_views.hpp"

#include <algorithm>
#include <span>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "actors/jobs/store/worker_rows.hpp"

namespace starling::actors {

namespace {

constexpr std::size_t shard_error_bytes_max = 2000;

void add_reason(json_value& object, const job_reason& reason) {
  if (reason.code.empty()) return;
  object["reason_code"] = reason.code;
  object["reason"] = reason.sentence;
}

std::string status_of_verdict(const std::string& verdict) {
  return verdict.substr(0, verdict.find(' '));
}

/// A decided shard, with the results that agree on it.
json_value shard_json(const shard_row& shard, std::span<const result_row> results, bool sums) {
  const auto status = status_of_verdict(shard.verdict);
  auto one = json_value::object();
  one["shard"] = shard.shard;
  one["first"] = shard.first;
  one["items"] = shard.items;
  one["status"] = status;
  one["receipts"] = json_value::array();
  for (const auto& result : results) {
    one["members"].push_back(result.worker);
    one["receipts"].push_back(parse_object(result.receipt));
  }
  static const std::string given_up = "the gateway has given it up";
  const auto& output = results.empty() ? given_up : results.back().output;
  if (status != "ok") {
    one["error"] = output.substr(0, shard_error_bytes_max);
    return one;
  }
  one["output_base64"] = to_base64(output);
  if (sums) one["sum"] = sum_in(output);
  return one;
}

std::string metric_header(const std::string& name, const char* help) {
  return "# HELP " + name + ' ' + help + "\n# TYPE " + name +
         (name.ends_with("_total") ? " counter\n" : " gauge\n");
}

std::string metric_text(const std::string& name, const char* help, std::uint64_t value) {
  return metric_header(name, help) + name + ' ' + std::to_string(value) + '\n';
}

std::string labelled_metric_text(const std::string& name, const char* help, const char* label,
                                 const auto& values) {
  auto text = metric_header(name, help);
  for (const auto& [key, value] : values)
    text.append(name).append("{").append(label).append("=\"" + key + "\"} " +
                                                       std::to_string(value) + '\n');
  return text;
}

}  // namespace

json_value status_json(const job_report& report) {
  auto all = json_value::object();
  all["id"] = report.job.id;
  all["status"] = to_string(report.job.phase);
  all["task"] = parse_object(report.job.task);
  all["items"] = report.job.items;
  all["created"] = report.job.created;
  add_reason(all, report.job.reason);
  auto& breakdown = all["breakdown"] = json_value::array();
  auto& missing = all["missing_shards"] = json_value::array();
  const bool sums = all["task"].contains("sums");
  std::int64_t total = 0;
  for (const auto& shard : report.shards) {
    if (status_of_verdict(shard.verdict) != "ok") missing.push_back(shard.shard);
    if (shard.verdict.empty()) continue;
    const auto results =
        std::ranges::equal_range(report.results, shard.shard, {}, &result_row::shard);
    breakdown.push_back(shard_json(shard, {results.begin(), results.end()}, sums));
    total += breakdown.back().value("sum", std::int64_t{0});
  }
  all["total_sum"] = sums ? json_value(total) : json_value();
  return all;
}

std::string sealed_status_text(const job_report& report, const messages::identity& server) {
  auto text = as_text(status_json(report));
  if (is_finished(report.job.phase)) {
    // The seal is appended to the text that it covers, which is then written only once.
    const auto seal = signed_json("result", {{"hash", sha256(text)}}, server);
    text.pop_back();
    text += ",\"seal\":" + as_text(seal) + '}';
  }
  text += '\n';
  return text;
}

std::string signed_shard_text(const polled_shard& shard, const messages::identity& server) {
  auto statement = shard.statement;
  statement["input_hash"] = sha256(shard.input);
  return "{\"input_base64\":\"" + to_base64(shard.input) +
         "\",\"shard\":" + as_text(signed_json("shard", std::move(statement), server)) + "}\n";
}

json_value jobs_json(const std::vector<job_summary>& jobs) {
  auto all = json_value::array();
  for (const auto& one : jobs) {
    all.push_back({{"id", one.id},
                   {"status", to_string(one.phase)},
                   {"items", one.items},
                   {"items_done", one.items_done},
                   {"created", one.created},
                   {"seconds", static_cast<double>(one.duration_ms) / 1000},
                   {"kind", one.kind}});
    add_reason(all.back(), one.reason);
  }
  return all;
}

json_value workers_json(const std::vector<worker_view>& workers) {
  auto all = json_value::array();
  for (const auto& one : workers) {
    const char* presence = one.record.alive ? "there" : "gone";
    all.push_back(telemetry_json(one.record.telemetry));
    all.back().update({{"id", messages::to_hex(one.record.id.bytes())},
                       {"state", one.excluded ? "kept_out" : presence},
                       {"reputation", one.record.reputation},
                       {"weight", one.weight}});
  }
  return all;
}

std::string metrics_text(const dispatcher_figures& figures) {
  const auto& counters = figures.counters;
  return metric_text("starling_workers", "Connected workers that are trusted.",
                     figures.scheduler.workers) +
         metric_text("starling_workers_banned", "Keys that are banned.", figures.banned) +
         metric_text("starling_shards_open",
                     "Shards that are queued or running, plus jobs waiting for workers.",
                     figures.scheduler.shards_open) +
         metric_text("starling_shard_input_bytes_total", "Input bytes sent to workers.",
                     counters.input_bytes_sent) +
         metric_text("starling_shard_answers_total", "Shard results accepted.",
                     counters.results_accepted) +
         metric_text("starling_shard_answers_unused_total",
                     "Shard results that were late or duplicate.", counters.results_unused) +
         metric_text("starling_jobs_expired_total", "Jobs that waited too long for workers.",
                     counters.jobs_expired) +
         labelled_metric_text("starling_worker_frames_rejected_total",
                              "Messages and handshakes of workers that were rejected, by reason.",
                              "reason", counters.frames_rejected) +
         labelled_metric_text("starling_jobs", "Stored jobs, by status.", "status", figures.jobs);
}

}  // namespace starling::actors
