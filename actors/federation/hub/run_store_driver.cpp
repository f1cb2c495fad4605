#include "actors/federation/hub/run_store_driver.hpp"
#include "messages/text/hexadecimal.hpp"

namespace starling::actors::federation {

namespace {

[[noreturn]] void throw_store_error(sql_fault /*fault*/, const char* detail) {
  throw std::runtime_error(std::string("the hub's database: ") + detail);
}

std::list<run_record> records_in(const names& rows) {
  std::list<run_record> runs;
  for (const auto& row : rows) {
    auto& run = runs.emplace_back(json::parse(row).get<run_record>());
    // The signature was checked when the run was submitted, and each site checks it again.
    run.plan = json::parse(run.order.plan.value("statement", "")).get<run_plan>();
    run.plan.id = run.order.id;
    if (run.submitted == 0 && !run.log.empty()) run.submitted = run.log.front().first;
    run.plan.signer =
        messages::to_hex(messages::peer_id_of(messages::octets_from_hex<messages::verification_key>(
                                                  run.order.plan.value("key", ""))
                                                  .value())
                             .bytes());
  }
  return runs;
}

}  // namespace

run_store::run_store(const std::filesystem::path& folder)
    : content_(folder / "content"),
      database_(folder / "federation.sqlite", throw_store_error, std::chrono::seconds(5)) {
  require(database_.number("PRAGMA user_version") <= 2,
          "federation.sqlite was written by a later release");
  database_.script(R"(
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    CREATE TABLE IF NOT EXISTS runs (
      number INTEGER PRIMARY KEY, id TEXT UNIQUE, state TEXT, summary TEXT, record TEXT);
    CREATE INDEX IF NOT EXISTS runs_by_state ON runs (state);
    CREATE TABLE IF NOT EXISTS offers (peer TEXT PRIMARY KEY, offer TEXT);
    CREATE TABLE IF NOT EXISTS receipts (
      run TEXT, site TEXT, project TEXT, researcher TEXT, receipt TEXT, PRIMARY KEY (run, site));
    PRAGMA secure_delete = ON;)");
  if (database_.number("PRAGMA user_version") < 2) database_.transaction([this] { migrate(); });
}

void run_store::migrate() {
  database_.script(R"(
    ALTER TABLE runs ADD COLUMN submitted INTEGER;
    ALTER TABLE runs ADD COLUMN ended INTEGER;
    CREATE INDEX runs_by_submission ON runs (submitted);
    CREATE INDEX runs_by_end ON runs (ended);
    CREATE VIRTUAL TABLE search USING fts5 (words, facets, prefix = '1 2 3 4 5 6 7 8');
    CREATE TABLE pieces (hash TEXT, run TEXT, PRIMARY KEY (hash, run)) WITHOUT ROWID;
    CREATE INDEX pieces_by_run ON pieces (run);
    CREATE TABLE deleted (id TEXT PRIMARY KEY, request TEXT);
    PRAGMA user_version = 2;)");
  for (const auto& id : database_.rows<std::string>("SELECT id FROM runs ORDER BY number"))
    write(find(id).front());
}

void run_store::write(const run_record& run) {
  auto summary = run.summary();
  summary.erase("curve");
  database_.execute(
      "INSERT INTO runs (id, state, summary, record, submitted, ended) VALUES (?1, ?2, ?3, ?4, ?5, "
      "?6) ON CONFLICT (id) "
      "DO UPDATE SET state = ?2, summary = ?3, record = ?4, submitted = ?5, ended = ?6",
      run.order.id, to_string(run.order.state), as_text(summary), as_text(run), run.submitted,
      run.ended());
  database_.execute(
      "REPLACE INTO search (rowid, words, facets) SELECT number, ?, ? FROM runs WHERE id = ?",
      indexed_words(run), indexed_facets(run), run.order.id);
  refer_to_pieces(run);
  counts_.clear();
}

/// A piece's time is that of its last upload until a run refers to it, so that no deletion takes it
/// from a run that is about to.
void run_store::refer_to_pieces(const run_record& run) {
  std::vector lists{run.plan.files};
  for (const auto& entry : run.statuses) {
    if (entry.second.state != site_state::finished) continue;
    lists.push_back(
        json::parse(entry.second.result.value("statement", "{}")).value("files", file_list()));
  }
  const auto long_ago = std::filesystem::file_time_type::clock::now() - std::chrono::years(1);
  std::error_code missing;
  for (const auto& files : lists) {
    for (const auto& file : files) {
      for (const auto& hash : file.second) {
        if (database_.execute("INSERT OR IGNORE INTO pieces VALUES (?, ?)", hash, run.order.id) > 0)
          last_write_time(content_ / hash, long_ago, missing);
      }
    }
  }
}

void run_store::remove_if_unused(const std::string& hash) {
  std::error_code missing;
  if (database_.number("SELECT 1 FROM pieces WHERE hash = ?", hash) == 0 &&
      last_write_time(content_ / hash, missing) <
          std::filesystem::file_time_type::clock::now() - std::chrono::days(30))
    remove(content_ / hash, missing);
}

void run_store::remove_unused_pieces(const std::list<run_record>& queued) {
  for (const auto& run : queued) refer_to_pieces(run);
  std::error_code missing;
  for (const auto& piece : std::filesystem::directory_iterator(content_, missing))
    remove_if_unused(piece.path().filename());
}

names run_store::ended_before(wall_time time) {
  return database_.rows<std::string>("SELECT id FROM runs WHERE ended > 0 AND ended < ? LIMIT 100",
                                     time);
}

void run_store::write(const deleted_run& run) {
  database_.execute(
      "INSERT INTO deleted VALUES (?1, ?2) ON CONFLICT (id) DO UPDATE SET request = ?2 WHERE "
      "request = 'null'",
      run.id, as_text(run.request));
  for (const auto& [site, receipt] : run.receipts) {
    database_.execute(
        "INSERT INTO receipts VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (run, site) DO UPDATE SET "
        "receipt = ?5 WHERE ?5 != 'null'",
        run.id, site, run.project, run.researcher, as_text(receipt));
  }
}

void run_store::erase(const std::vector<deleted_run>& runs, const std::list<run_record>& queued) {
  names hashes;
  std::int64_t erased = 0;
  database_.transaction([&] {
    for (const auto& run : queued) refer_to_pieces(run);
    for (const auto& run : runs) {
      const auto& id = run.id;
      std::ranges::move(database_.rows<std::string>("SELECT hash FROM pieces WHERE run = ?", id),
                        std::back_inserter(hashes));
      database_.execute("DELETE FROM pieces WHERE run = ?", id);
      database_.execute("DELETE FROM search WHERE rowid = (SELECT number FROM runs WHERE id = ?)",
                        id);
      erased += database_.execute("DELETE FROM runs WHERE id = ?", id);
      write(run);
    }
    if (erased > 0)  // or its words would stay
      database_.execute("INSERT INTO search (search) VALUES ('optimize')");
  });
  log_has_deleted_text_ = log_has_deleted_text_ || erased > 0;
  purge_log();
  counts_.clear();
  for (const auto& hash : hashes) remove_if_unused(hash);
}

void run_store::purge_log() {
  if (log_has_deleted_text_) log_has_deleted_text_ = !database_.truncate_log_at_once();
}

std::optional<deleted_run> run_store::deletion_of(const std::string& prefix) {
  const auto id = database_.row<std::string>("SELECT id FROM deleted WHERE id >= ? AND id < ?",
                                             prefix, prefix + 'g');
  if (!id) return std::nullopt;
  deleted_run run{
      *id, json::parse(
               database_.rows<std::string>("SELECT request FROM deleted WHERE id = ?", *id).at(0))};
  for (const auto& text :
       database_.rows<std::string>("SELECT json_array(site, project, researcher, json(receipt)) "
                                   "FROM receipts WHERE run = ?",
                                   *id)) {
    const auto row = json::parse(text);
    run.receipts[row.at(0)] = row.at(3);
    if (!run.researcher.empty()) continue;
    run.project = row.at(1);
    run.researcher = row.at(2);
  }
  return run;
}

names run_store::unconfirmed_by(const std::string& site) {
  return database_.rows<std::string>(
      "SELECT run FROM receipts JOIN deleted ON id = run WHERE site = ? AND receipt = 'null' AND "
      "request != 'null' LIMIT 1000",
      site);
}

void run_store::save(const std::vector<const run_record*>& runs) {
  database_.transaction([&] {
    for (const auto* run : runs) write(*run);
  });
}

std::list<run_record> run_store::find(const std::string& prefix) {
  return records_in(database_.rows<std::string>(
      "SELECT record FROM runs WHERE id >= ? AND id < ? LIMIT 2", prefix, prefix + 'g'));
}

std::list<run_record> run_store::active() {
  return records_in(database_.rows<std::string>(
      "SELECT record FROM runs WHERE state IN ('waiting', 'running') ORDER BY number"));
}

json run_store::summaries(const run_query& query, const std::string& expression) {
  const auto first_from = [this](wall_time time) {
    return database_
        .row<std::int64_t>("SELECT number FROM runs WHERE submitted >= ? ORDER BY submitted", time)
        .value_or(INT64_MAX);
  };
  auto end = query.until > 0 ? first_from(query.until) : INT64_MAX;
  if (!query.before.empty()) {
    end = std::min(end, database_.number("SELECT number FROM runs WHERE id >= ? AND id < ?",
                                         query.before, query.before + 'g'));
    require(end > 0, "before: no run has an id that begins with " + query.before);
  }
  auto all = json::array();
  for (const auto& row : database_.rows<std::string>(
           "SELECT (SELECT summary FROM runs WHERE number = search.rowid) FROM search WHERE search "
           "MATCH ? AND rowid >= ? AND rowid < ? ORDER BY rowid DESC LIMIT ?",
           expression, query.since > 0 ? first_from(query.since) : 0, end, query.limit))
    all.push_back(json::parse(row));
  return all;
}

std::map<std::string, double> run_store::counts() {
  for (const std::string state :
       {"waiting", "running", "finished", "failed", "denied", "stopped"}) {
    if (!counts_.contains(state))
      counts_[state] =
          static_cast<double>(database_.number("SELECT count(*) FROM runs WHERE state = ?", state));
  }
  return counts_;
}

void run_store::save_offer(const std::string& peer, const site_offer& offer) {
  database_.execute(
      "INSERT INTO offers VALUES (?1, ?2) ON CONFLICT (peer) DO UPDATE SET offer = ?2 WHERE offer "
      "!= ?2",
      peer, as_text(offer));
}

std::map<std::string, site_offer> run_store::offers() {
  std::map<std::string, site_offer> all;
  for (const auto& peer : database_.rows<std::string>("SELECT peer FROM offers"))
    all[peer] =
        json::parse(*database_.row<std::string>("SELECT offer FROM offers WHERE peer = ?", peer));
  return all;
}

names run_store::without_result(const std::string& site, const names& ids) {
  auto missing = ids;
  std::erase_if(missing, [&](const auto& id) {
    return deletion_of(id).has_value() ||
           database_.number(
               "SELECT count(*) FROM runs WHERE id = ?1 AND (state = 'finished' AND "
               "json_extract(summary, '$.recovered') IS NOT 1 OR "
               "json_extract(record, ?2) = 'finished')",
               id, "$.statuses.\"" + site + "\".state") > 0;
  });
  return missing;
}

void copy_database(const std::filesystem::path& from, const std::filesystem::path& to) {
  sqlite_database(from, throw_store_error, std::chrono::seconds(30))
      .execute("VACUUM INTO ?", to.string());
}

}  // namespace starling::actors::federation
