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
    : database_(folder / "federation.sqlite", throw_store_error, std::chrono::seconds(5)) {
  require(database_.number("PRAGMA user_version") <= 1,
          "federation.sqlite was written by a later release");
  database_.script(R"(
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;
    CREATE TABLE IF NOT EXISTS runs (
      number INTEGER PRIMARY KEY, id TEXT UNIQUE, state TEXT, summary TEXT, record TEXT);
    CREATE INDEX IF NOT EXISTS runs_by_state ON runs (state);
    CREATE TABLE IF NOT EXISTS offers (peer TEXT PRIMARY KEY, offer TEXT);
    PRAGMA user_version = 1;)");
}

void run_store::save(const std::vector<const run_record*>& runs) {
  database_.transaction([&] {
    for (const auto* run : runs)
      database_.execute(
          "INSERT INTO runs (id, state, summary, record) VALUES (?1, ?2, ?3, ?4) ON CONFLICT (id) "
          "DO UPDATE SET state = ?2, summary = ?3, record = ?4",
          run->order.id, to_string(run->order.state), as_text(run->summary()), as_text(*run));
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

json run_store::summaries(std::size_t count) {
  auto all = json::array();
  for (const auto& row :
       database_.rows<std::string>("SELECT summary FROM runs ORDER BY number DESC LIMIT ?", count))
    all.push_back(json::parse(row));
  return all;
}

std::map<std::string, double> run_store::counts() {
  std::map<std::string, double> all;
  for (const std::string state : {"waiting", "running", "finished", "failed", "denied", "stopped"})
    all[state] =
        static_cast<double>(database_.number("SELECT count(*) FROM runs WHERE state = ?", state));
  return all;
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
    return database_.number(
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
