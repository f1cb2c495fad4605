#include "actors/jobs/store/job_queries.hpp"

#include "actors/jobs/store/worker_rows.hpp"

namespace starling::actors {

namespace {

struct job_count_row {
  std::string status;
  std::int64_t jobs = 0;

  static auto fields(auto& self) { return std::tie(self.status, self.jobs); }
};

struct shard_record_row : shard_record {
  static auto fields(auto& self) {
    return std::tie(self.shard, self.first, self.items, self.wanted, self.verdict,
                    self.output_bytes);
  }
};

struct assignment_row {
  std::uint32_t shard = 0;
  std::string worker;
  std::string session;
  assignment_state state = assignment_state::started;
  std::string verdict;
  std::uint64_t output_bytes = 0;

  static auto fields(auto& self) {
    return std::tie(self.shard, self.worker, self.session, self.state, self.verdict,
                    self.output_bytes);
  }
};

struct member_row {
  std::string id;
  std::string telemetry;
  double reputation = 1;

  static auto fields(auto& self) { return std::tie(self.id, self.telemetry, self.reputation); }
};

job_error ambiguous_prefix(const std::string& prefix, const std::vector<job_row>& matches) {
  std::string text = "several jobs begin with " + prefix + ": ";
  for (std::size_t i = 0; i < std::min(matches.size(), job_queries::candidates_max); ++i)
    text += (i == 0 ? "" : ", ") + matches[i].id;
  if (matches.size() > job_queries::candidates_max) text += " and more";
  return {job_fault::ambiguous, text};
}

}  // namespace

job_row job_queries::find(const std::string& id) const {
  // No id contains the byte 0xff, and an exact match sorts first.
  auto matches = sql_.rows<job_row>(R"(
      SELECT number, id, task, items, item_bytes, status, created, waited, failure, reason
      FROM jobs WHERE id >= ? AND id < ? ORDER BY id LIMIT ?)",
                                    id, id + '\xff', candidates_max + 1);
  if (matches.empty() || id.empty()) {
    throw job_error(job_fault::not_found,
                    "there is no such job; fetched ones are swept unless they are kept");
  }
  if (matches.size() > 1 && matches[0].id != id) throw ambiguous_prefix(id, matches);
  return std::move(matches[0]);
}

job_report job_queries::report(job_row job) const {
  job_report made{.job = std::move(job)};
  made.shards = sql_.rows<shard_row>(
      "SELECT shard, first, items, verdict FROM shards WHERE job = ? ORDER BY shard",
      made.job.number);
  made.results = sql_.rows<result_row>(R"(
      SELECT shard, member, receipt,
        iif(member = (SELECT max(member) FROM assignments WHERE job = a.job AND shard = a.shard),
            output, NULL)
      FROM assignments a WHERE job = ?
        AND verdict = (SELECT verdict FROM shards WHERE job = a.job AND shard = a.shard)
      ORDER BY shard, member)",
                                       made.job.number);
  return made;
}

std::uint64_t job_queries::output_bytes(job_number job) const {
  return static_cast<std::uint64_t>(
      sql_.number("SELECT sum(length(output)) FROM assignments WHERE job = ?", job.value));
}

std::string job_queries::task(job_number job) const {
  return sql_.row<std::string>("SELECT task FROM jobs WHERE number = ?", job.value).value_or("");
}

bool job_queries::is_open(job_number job) const {
  return sql_.number("SELECT finished IS NULL FROM jobs WHERE number = ?", job.value) != 0;
}

std::vector<job_summary> job_queries::newest(std::size_t count_max, std::optional<job_phase> phase,
                                             std::int64_t now) const {
  return sql_.rows<job_summary>(R"(
      SELECT id, status, items,
        (SELECT sum(items) FROM shards WHERE job = number AND verdict LIKE 'ok %'),
        created, coalesce(finished, ?1) - created,
        coalesce(task ->> '$.command[0]', task ->> 'task', 'wasm'), failure,
        reason || coalesce(': ' || (
          SELECT substr(output, 1, ?4) FROM assignments
          WHERE job = number AND verdict = failure AND length(output) > 0), '')
      FROM jobs WHERE ?2 IN ('', status) ORDER BY number DESC LIMIT ?3)",
                                now, phase ? to_string(*phase) : "", count_max,
                                worker_text_bytes_max);
}

std::map<std::string, std::int64_t> job_queries::counts() const {
  std::map<std::string, std::int64_t> all;
  for (const auto& row : sql_.rows<job_count_row>("SELECT status, jobs FROM job_counts"))
    all[row.status] = row.jobs;
  return all;
}

std::int64_t job_queries::open_jobs() const {
  return sql_.number(
      "SELECT sum(jobs) FROM job_counts WHERE status IN ('awaiting_telemetry', 'partial')");
}

std::vector<job_row> job_queries::unfinished() const {
  return sql_.rows<job_row>(R"(
      SELECT number, id, task, items, item_bytes, status, created, waited, failure, reason
      FROM jobs WHERE finished IS NULL ORDER BY number)");
}

stored_job job_queries::progress(job_record job) const {
  const auto number = job.number.value;
  stored_job made{.job = std::move(job)};
  const auto shards = sql_.rows<shard_record_row>(R"(
      SELECT shard, first, items, wanted, verdict,
        (SELECT length(output) FROM assignments
         WHERE job = s.job AND shard = s.shard AND verdict = s.verdict)
      FROM shards s WHERE job = ? ORDER BY shard)",
                                                  number);
  made.shards.assign(shards.begin(), shards.end());
  for (const auto& row : sql_.rows<assignment_row>(R"(
      SELECT shard, member, session, state, verdict, length(output) FROM assignments
      WHERE job = ? ORDER BY shard, member)",
                                                   number)) {
    made.assignments.push_back({row.shard, peer_id_from(row.worker), row.session, row.state,
                                row.verdict, row.output_bytes});
  }
  return made;
}

std::vector<worker_record> job_queries::workers() const {
  std::vector<worker_record> all;
  for (const auto& row : sql_.rows<member_row>("SELECT id, telemetry, reputation FROM members")) {
    all.push_back({.id = peer_id_from(row.id),
                   .telemetry = telemetry_from(parse_object(row.telemetry)),
                   .reputation = row.reputation});
  }
  return all;
}

}  // namespace starling::actors
