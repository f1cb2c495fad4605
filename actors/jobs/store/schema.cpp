#include "actors/jobs/store/schema.hpp"

#include "actors/jobs/scheduler/interface/reasons.hpp"

namespace starling::actors {

namespace {

// Times are milliseconds since 1970, and durations are milliseconds.
constexpr const char* job_store_tables = R"(
CREATE TABLE jobs (
  number INTEGER PRIMARY KEY, id TEXT UNIQUE, task TEXT, items INTEGER, item_bytes INTEGER,
  status TEXT, created INTEGER, finished INTEGER, keep INTEGER,
  waited INTEGER DEFAULT 0,    -- time in which no worker could take it
  failure TEXT, reason TEXT);  -- of a failed job: a name and a sentence
CREATE INDEX jobs_to_sweep ON jobs (finished) WHERE NOT keep AND finished IS NOT NULL;

CREATE TABLE shards (
  job INTEGER REFERENCES jobs ON DELETE CASCADE, shard INTEGER, first INTEGER, items INTEGER,
  wanted INTEGER,  -- results: the redundancy, and one more for each disagreement
  verdict TEXT,    -- what was agreed on: a status, and after 'ok' the hash of the output
  PRIMARY KEY (job, shard)) WITHOUT ROWID;

CREATE TABLE assignments (
  job INTEGER REFERENCES jobs ON DELETE CASCADE, shard INTEGER, member TEXT,
  state TEXT,    -- 'claimed', 'answered' or 'lost'
  session TEXT,  -- the worker's process
  verdict TEXT, receipt TEXT, output BLOB,
  UNIQUE (job, shard, member));

CREATE TABLE members (id TEXT PRIMARY KEY, telemetry TEXT, reputation REAL) WITHOUT ROWID;

CREATE TABLE contents (
  hash TEXT PRIMARY KEY, size INTEGER, used INTEGER,
  cached INTEGER) WITHOUT ROWID;  -- it stays while there is room; else it goes with its jobs
CREATE TABLE bytes (hash TEXT UNIQUE REFERENCES contents ON DELETE CASCADE, bytes BLOB);
CREATE TABLE uses (
  job INTEGER REFERENCES jobs ON DELETE CASCADE, hash TEXT, PRIMARY KEY (job, hash)) WITHOUT ROWID;
CREATE INDEX uses_by_hash ON uses (hash);
CREATE TABLE pointers (name TEXT PRIMARY KEY, sequence INTEGER, document TEXT) WITHOUT ROWID;

CREATE TABLE totals (content_bytes INTEGER);
INSERT INTO totals VALUES (0);
CREATE TRIGGER content_added AFTER INSERT ON contents
  BEGIN UPDATE totals SET content_bytes = content_bytes + new.size; END;
CREATE TRIGGER content_gone AFTER DELETE ON contents
  BEGIN UPDATE totals SET content_bytes = content_bytes - old.size; END;
CREATE TRIGGER use_gone AFTER DELETE ON uses
  WHEN NOT EXISTS (SELECT 1 FROM uses WHERE hash = old.hash)
  BEGIN DELETE FROM contents WHERE hash = old.hash AND NOT cached; END;
)";

// A new file and a migrated one both get these.
constexpr const char* job_store_counters = R"(
CREATE INDEX contents_to_evict ON contents (used) WHERE cached;

CREATE TABLE job_counts (status TEXT PRIMARY KEY, jobs INTEGER) WITHOUT ROWID;
INSERT INTO job_counts SELECT column1, (SELECT count(*) FROM jobs WHERE status = column1)
  FROM (VALUES ('awaiting_telemetry'), ('partial'), ('completed'), ('failed'), ('cancelled'));
CREATE TRIGGER job_added AFTER INSERT ON jobs
  BEGIN UPDATE job_counts SET jobs = jobs + 1 WHERE status = new.status; END;
CREATE TRIGGER job_gone AFTER DELETE ON jobs
  BEGIN UPDATE job_counts SET jobs = jobs - 1 WHERE status = old.status; END;
CREATE TRIGGER job_changed AFTER UPDATE OF status ON jobs BEGIN
  UPDATE job_counts SET jobs = jobs - 1 WHERE status = old.status;
  UPDATE job_counts SET jobs = jobs + 1 WHERE status = new.status; END;
)";

// The unused columns jobs.wants_members and assignments.since stay: dropping them would rewrite
// every job and every output, which a nearly full disk has no room for.
constexpr const char* job_store_from_version_1 = R"(
DROP INDEX jobs_by_status;
DROP INDEX jobs_to_place;
DROP INDEX open_assignments;
ALTER TABLE jobs ADD COLUMN waited INTEGER DEFAULT 0;
ALTER TABLE jobs ADD COLUMN failure TEXT;
ALTER TABLE jobs ADD COLUMN reason TEXT;
ALTER TABLE members DROP COLUMN capabilities;
ALTER TABLE members DROP COLUMN weight;
ALTER TABLE members DROP COLUMN heard;
ALTER TABLE members DROP COLUMN alive;
ALTER TABLE totals DROP COLUMN open_jobs;
DELETE FROM assignments WHERE state = 'waiting';
)";

// A new file gets this too. Jobs that had finished before count as not fetched, with no bytes, so
// that no row is rewritten.
constexpr const char* job_store_from_version_2 = R"(
ALTER TABLE jobs ADD COLUMN fetched INTEGER;  -- when a client first got it after it had finished
ALTER TABLE jobs ADD COLUMN result_bytes INTEGER DEFAULT 0;  -- once it has finished, with its files
DROP INDEX jobs_to_sweep;
CREATE INDEX jobs_to_sweep ON jobs (fetched) WHERE NOT keep AND fetched IS NOT NULL;

ALTER TABLE totals ADD COLUMN unfetched_bytes INTEGER DEFAULT 0;
CREATE TRIGGER result_changed AFTER UPDATE OF result_bytes, fetched ON jobs BEGIN
  UPDATE totals SET unfetched_bytes = unfetched_bytes
    + (new.fetched IS NULL) * new.result_bytes - (old.fetched IS NULL) * old.result_bytes; END;
CREATE TRIGGER result_gone AFTER DELETE ON jobs WHEN old.fetched IS NULL
  BEGIN UPDATE totals SET unfetched_bytes = unfetched_bytes - old.result_bytes; END;
CREATE TRIGGER result_file_added AFTER INSERT ON uses BEGIN
  UPDATE jobs SET result_bytes =
    result_bytes + coalesce((SELECT size FROM contents WHERE hash = new.hash), 0)
  WHERE number = new.job AND finished IS NOT NULL; END;
)";

struct failed_shard_row {
  std::int64_t job = 0;
  std::uint32_t shard = 0;
  std::string verdict;

  static auto fields(auto& self) { return std::tie(self.job, self.shard, self.verdict); }
};

/// In version 1 only the shard said why a job had failed.
void add_failure_reasons(database& sql) {
  for (const auto& row : sql.rows<failed_shard_row>(
           "SELECT job, shard, verdict FROM shards WHERE verdict NOT LIKE 'ok %'")) {
    const auto kind = job_failure_named(row.verdict).value_or(job_failure_kind::failed);
    sql.execute("UPDATE jobs SET failure = ?, reason = ? WHERE number = ? AND status = 'failed'",
                to_string(kind), shard_failure(kind, row.shard).message, row.job);
  }
}

std::int64_t supported_version(database& sql) {
  const auto version = sql.number("PRAGMA user_version");
  if (version < 0 || version > job_store_version) {
    throw job_error(job_fault::failed, "it is from a later version of Starling (format version " +
                                           std::to_string(version) + "; accepted: 1 to 3)");
  }
  return version;
}

}  // namespace

void prepare_schema(database& sql) {
  const bool is_current = supported_version(sql) == job_store_version;
  if (!is_current) sql.script("PRAGMA auto_vacuum = INCREMENTAL");
  sql.script("PRAGMA journal_mode = WAL");  // A restored backup may have another mode.
  if (is_current) return;
  sql.transaction([&] {
    const auto version = supported_version(sql);  // Another process may have been quicker.
    if (version == job_store_version) return;
    if (version < 2) {
      sql.script(version == 0 ? job_store_tables : job_store_from_version_1);
      sql.script(job_store_counters);
      add_failure_reasons(sql);
    }
    sql.script(job_store_from_version_2);
    sql.script("PRAGMA user_version = " + std::to_string(job_store_version));
  });
}

}  // namespace starling::actors
