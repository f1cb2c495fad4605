#include "actors/jobs/dispatcher/job_views.hpp"

#include <algorithm>
#include <optional>
#include <span>

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/format/signed_document.hpp"
#include "actors/jobs/store/worker_rows.hpp"
#include "actors/metrics/metric_text_driver.hpp"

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

/// Writes the canonical text of an object from values that are canonical text already, such as
/// stored receipts. Parsing those only to print them again would take most of a request's time.
class object_text {
 public:
  /// Keys are plain words, and come in sorted order.
  void add(std::string_view key, std::string_view value) {
    text_.append(text_.empty() ? "{\"" : ",\"").append(key).append("\":").append(value);
  }
  std::string finish() { return std::move(text_) + '}'; }

 private:
  std::string text_;
};

/// `list` is the text between the brackets of an array.
void append_element(std::string& list, std::string_view element) {
  list.append(list.empty() ? "" : ",").append(element);
}

/// A decided shard, with the results that agree on it. Adds its sum to `total`, if there is one.
std::string shard_text(const shard_row& shard, std::span<const result_row> results,
                       std::optional<std::int64_t>& total) {
  static const std::string given_up = "the gateway has given it up";
  const auto& output = results.empty() ? given_up : results.back().output;
  const auto status = status_of_verdict(shard.verdict);
  std::string members;
  std::string receipts;
  for (const auto& result : results) {
    append_element(members, '"' + result.worker + '"');
    append_element(receipts, result.receipt);
  }
  object_text one;
  if (status != "ok") one.add("error", as_text(output.substr(0, shard_error_bytes_max)));
  one.add("first", std::to_string(shard.first));
  one.add("items", std::to_string(shard.items));
  if (!members.empty()) one.add("members", '[' + members + ']');
  if (status == "ok") one.add("output_base64", '"' + to_base64(output) + '"');
  one.add("receipts", '[' + receipts + ']');
  one.add("shard", std::to_string(shard.shard));
  one.add("status", '"' + status + '"');
  if (status == "ok" && total) {
    one.add("sum", std::to_string(sum_in(output)));
    *total += sum_in(output);
  }
  return one.finish();
}

}  // namespace

std::string job_status_text(const job_report& report) {
  const auto& job = report.job;
  std::optional<std::int64_t> total;
  // No other field of a task has this name and value, and quotes inside strings are escaped.
  if (job.task.find("\"sums\":true") != std::string::npos) total = 0;
  std::string breakdown;
  std::string missing;
  for (const auto& shard : report.shards) {
    if (status_of_verdict(shard.verdict) != "ok")
      append_element(missing, std::to_string(shard.shard));
    if (shard.verdict.empty()) continue;
    const auto first =
        std::ranges::lower_bound(report.results, shard.shard, {}, &result_row::shard);
    const auto last = std::ranges::upper_bound(report.results, shard.shard, {}, &result_row::shard);
    append_element(breakdown, shard_text(shard, {first, last}, total));
  }
  object_text all;
  all.add("breakdown", '[' + breakdown + ']');
  all.add("created", std::to_string(job.created));
  all.add("id", as_text(job.id));
  all.add("items", std::to_string(job.items));
  all.add("missing_shards", '[' + missing + ']');
  if (!job.reason.code.empty()) {
    all.add("reason", as_text(job.reason.sentence));
    all.add("reason_code", as_text(job.reason.code));
  }
  all.add("status", as_text(to_string(job.phase)));
  all.add("task", job.task);
  all.add("total_sum", total ? std::to_string(*total) : "null");
  return all.finish();
}

std::string sealed_status_text(const job_report& report, const messages::identity& server) {
  auto text = job_status_text(report);
  if (is_finished(report.job.phase)) {
    // The seal is appended to the text that it covers, which is then written only once.
    const auto seal = signed_json("result", {{"hash", sha256(text)}}, server);
    text.pop_back();
    text += ",\"seal\":" + as_text(seal) + '}';
  }
  text += '\n';
  return text;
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
                     static_cast<double>(figures.scheduler.workers)) +
         metric_text("starling_workers_banned", "Keys that are banned.",
                     static_cast<double>(figures.banned)) +
         metric_text("starling_shards_open",
                     "Shards that are queued or running, plus jobs waiting for workers.",
                     static_cast<double>(figures.scheduler.shards_open)) +
         metric_text("starling_shard_input_bytes_total", "Input bytes sent to workers.",
                     static_cast<double>(counters.input_bytes_sent)) +
         metric_text("starling_shard_answers_total", "Shard results accepted.",
                     static_cast<double>(counters.results_accepted)) +
         metric_text("starling_shard_answers_unused_total",
                     "Shard results that were late or duplicate.",
                     static_cast<double>(counters.results_unused)) +
         metric_text("starling_jobs_expired_total", "Jobs that waited too long for workers.",
                     static_cast<double>(counters.jobs_expired)) +
         metric_text("starling_worker_frames_rejected_total",
                     "Messages and handshakes of workers that were rejected, by reason.", "reason",
                     {counters.frames_rejected.begin(), counters.frames_rejected.end()}) +
         metric_text("starling_jobs", "Stored jobs, by status.", "status",
                     {figures.jobs.begin(), figures.jobs.end()});
}

}  // namespace starling::actors
