#include "actors/jobs/store/job_table.hpp"

#include "actors/jobs/format/job_json.hpp"
#include "actors/jobs/store/job_queries.hpp"
#include "actors/jobs/store/worker_rows.hpp"

namespace starling::actors {

namespace {

/// About what the rows of a finished job take besides its task, receipts and outputs.
constexpr std::int64_t finished_row_bytes = 512;

/// Writes each kind of change.
struct change_writer {
  database& sql;
  job_table& jobs;
  std::int64_t now;

  void operator()(const job_change::split& change) const {
    sql.execute("UPDATE jobs SET status = 'partial' WHERE number = ?", change.job.value);
    for (const auto& shard : change.shards) {
      sql.execute("INSERT INTO shards VALUES (?, ?, ?, ?, ?, NULL)", change.job.value, shard.shard,
                  shard.first, shard.items, shard.wanted);
    }
  }

  void operator()(const job_change::assignment_changed& change) const {
    const auto& one = change.assignment;
    const auto worker = messages::to_hex(one.worker.bytes());
    const auto state = stored_name(one.state);
    if (!state) {
      sql.execute("DELETE FROM assignments WHERE job = ? AND shard = ? AND member = ?",
                  change.job.value, one.shard, worker);
      return;
    }
    sql.execute(R"(
        INSERT OR REPLACE INTO assignments
          (job, shard, member, state, session, verdict, receipt, output)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?))",
                change.job.value, one.shard, worker, *state, one.instance, one.verdict,
                change.receipt, sql_blob{change.output});
  }

  void operator()(const job_change::shard_widened& change) const {
    sql.execute("UPDATE shards SET wanted = ? WHERE job = ? AND shard = ?", change.wanted,
                change.job.value, change.shard);
  }

  void operator()(const job_change::shard_decided& change) const {
    sql.execute("UPDATE shards SET verdict = ? WHERE job = ? AND shard = ?", change.verdict,
                change.job.value, change.shard);
    if (!change.has_other_rows) return;
    sql.execute("DELETE FROM assignments WHERE job = ? AND shard = ? AND verdict IS NOT ?",
                change.job.value, change.shard, change.verdict);
  }

  void operator()(const job_change::waited& change) const {
    sql.execute("UPDATE jobs SET waited = ? WHERE number = ?", change.total.count(),
                change.job.value);
  }

  void operator()(const job_change::finished& change) const {
    jobs.finish(change.job, change.phase, change.failure, now);
  }

  void operator()(const job_change::worker_changed& change) const {
    sql.execute("INSERT OR REPLACE INTO members VALUES (?, ?, ?)",
                messages::to_hex(change.worker.id.bytes()),
                as_text(telemetry_json(change.worker.telemetry)), change.worker.reputation);
  }

  void operator()(const job_change::worker_forgotten& change) const {
    sql.execute("DELETE FROM members WHERE id = ?", messages::to_hex(change.worker.bytes()));
  }
};

}  // namespace

job_table::job_table(database& sql, content_table& content, std::int64_t open_jobs_max,
                     std::uint64_t unfetched_bytes_max)
    : sql_(sql),
      content_(content),
      open_jobs_max_(open_jobs_max),
      unfetched_bytes_max_(static_cast<std::int64_t>(unfetched_bytes_max)),
      last_number_(sql.number("SELECT max(number) FROM jobs")) {}

job_row job_table::insert(const std::string& id, const job& what, std::int64_t now) {
  if (job_queries(sql_).open_jobs() >= open_jobs_max_)
    throw job_error(job_fault::queue_full, std::to_string(open_jobs_max_) + " jobs are waiting");
  if (sql_.number("SELECT unfetched_bytes FROM totals") >= unfetched_bytes_max_) {
    throw job_error(job_fault::store_full,
                    "results that nobody has fetched take half of --store-mb; fetch them with "
                    "`starling job result`, or delete them with `starling job cancel`");
  }

  static const auto hash_of_nothing = sha256("");
  const bool brings_input = !what.input.empty() || what.input_hash == hash_of_nothing;
  const auto input_bytes = brings_input ? what.input.size() : content_.size(what.input_hash);
  const auto each = item_bytes(what, input_bytes);
  job_row row{.number = ++last_number_,
              .id = id,
              .task = as_text(described(what)),
              .items = each == 0 ? 1 : input_bytes / each,
              .item_bytes = each == 0 ? input_bytes : each,
              .created = now};
  sql_.execute(R"(
      INSERT INTO jobs (number, id, task, items, item_bytes, status, created, keep)
      VALUES (?, ?, ?, ?, ?, 'awaiting_telemetry', ?, ?))",
               row.number, id, row.task, row.items, row.item_bytes, now, what.keep);

  // All that the job names is in use before its bytes are put, so that none of it is evicted.
  const auto use = [&](const std::string& hash, bool is_brought) {
    if (!is_brought && !content_.contains(hash)) throw nothing_stored_under(hash);
    if (!is_brought) content_.touch(hash, now);
    content_.use(hash, row.number);
  };
  for (const auto& file : what.files) {
    if (file.second == hash_of_nothing)
      content_.put(hash_of_nothing, "", content_lifetime::with_jobs, now);
    use(file.second, false);
  }
  if (!what.wasm_hash.empty()) use(what.wasm_hash, !what.wasm.empty());
  use(what.input_hash, brings_input);
  if (!what.wasm.empty()) content_.put(what.wasm_hash, what.wasm, content_lifetime::with_jobs, now);
  if (brings_input) content_.put(what.input_hash, what.input, content_lifetime::with_jobs, now);

  if (row.items == 0) {
    row.phase = job_phase::completed;
    finish(job_number{row.number}, row.phase, std::nullopt, now);
  }
  return row;
}

void job_table::apply(const scheduler_change& change, std::int64_t now) {
  std::visit(change_writer{sql_, *this, now}, change);
}

void job_table::finish(job_number job, job_phase phase, const std::optional<job_failure>& failure,
                       std::int64_t now) {
  sql_.execute("UPDATE jobs SET status = ?, finished = ? WHERE number = ?", to_string(phase), now,
               job.value);
  if (failure) {
    sql_.execute("UPDATE jobs SET failure = ?, reason = ? WHERE number = ?",
                 to_string(failure->kind), failure->message, job.value);
  }
  sql_.execute("DELETE FROM assignments WHERE job = ? AND state != 'answered'", job.value);
  sql_.execute(R"(
      UPDATE jobs SET result_bytes = ?2 + length(task) + coalesce(
        (SELECT sum(length(receipt)) + coalesce(sum(length(output)), 0)
         FROM assignments WHERE job = ?1), 0)
      WHERE number = ?1)",
               job.value, finished_row_bytes);
  content_.release(job.value);
}

void job_table::erase(job_number job) {
  sql_.execute("DELETE FROM jobs WHERE number = ?", job.value);
}

void job_table::mark_fetched(job_number job, std::int64_t now) {
  sql_.execute(
      "UPDATE jobs SET fetched = ? WHERE number = ? AND finished IS NOT NULL AND fetched IS NULL",
      now, job.value);
}

std::int64_t job_table::sweep(std::int64_t fetched_by, std::int64_t count_max) {
  return sql_.execute(R"(
      DELETE FROM jobs WHERE number IN
        (SELECT number FROM jobs WHERE NOT keep AND fetched <= ? LIMIT ?))",
                      fetched_by, count_max);
}

std::optional<job_number> job_of(const scheduler_change& change) {
  return std::visit(
      [](const auto& one) -> std::optional<job_number> {
        if constexpr (requires { one.job; }) return one.job;
        return std::nullopt;
      },
      change);
}

}  // namespace starling::actors
